import type { IssuedAccess, IssuedItem } from "@swarmkit/proto/types";
import { formatOffboardCommand } from "@swarmkit/spec/access";
import { CliError } from "../../base/errors.ts";
import { textFlag, toggle } from "../../cli/flags/flag-records.ts";
import type { ControlClient } from "../../client/control-client.ts";
import { ignoring } from "../../client/rpc-error.ts";
import { describeIssued } from "../../format/offboarding.ts";
import type { CommandContext } from "../../operations/command/context.ts";
import { type AnyCommand, defineCommand } from "../../operations/command/define-command.ts";
import { removeEach } from "../../operations/remove-each.ts";
import { withOwnRemedy } from "./own-remedy.ts";

const listings = "'swarmctl user ls --keys', 'login-rule ls' and 'cluster token ls'";

export const userRevoke: AnyCommand = defineCommand<{
  readonly key: string;
  readonly issued: boolean;
}>({
  summary: "Remove users and revoke their keys",
  argument: { name: "name", isVariadic: true },
  flags: {
    key: textFlag("id", "revoke only this key, from 'user ls --keys'"),
    issued: toggle(
      "also revoke the users, keys, login rules and join tokens that the user has issued",
    ),
  },
  async run(context, { flags, names }) {
    await removeEach(context, names, async (wanted) => {
      const request = {
        name: wanted,
        keyId: flags.key ?? "",
        ...(flags.issued && { mayBeRevoked: true }),
      };
      const { issued, name, rules } = await context.client
        .call("RevokeUser", request)
        .catch(withOwnRemedy("user revoke"));
      const how = `while the issuer's token matches a login rule (${rules.join(", ")})`;
      if (rules.length > 0) context.tell(`Note: ${name} can log in again ${how}\n`);
      if (flags.issued) await revokeIssued(context, name, issued);
      else if (issued?.items.length) {
        context.tell(`Warning: access that ${name} has issued is still valid:\n`);
        for (const item of issued.items) context.tell(`  ${describeIssued(item)}\n`);
        context.tell("To revoke all of it, repeat the command with --issued.\n");
      }
      // Revoking one key is a part of a routine rotation.
      if (issued && (flags.issued || !flags.key)) advise(context, name, issued);
    });
  },
});

/** One request for each item gives each an entry in the audit log. */
async function revokeIssued(
  { client, tell }: CommandContext,
  name: string,
  issued: IssuedAccess | undefined,
): Promise<void> {
  if (issued === undefined)
    throw new CliError("failed", {
      what: `revoked ${name}, but not what the user has issued`,
      why: "the leader's release does not record that",
      remedy: `review ${listings}`,
    });
  // In this order, the leader can still trace the rest if the command is interrupted.
  for (const item of issued.items.toReversed()) {
    if (item.isInUse)
      tell(`Warning: kept ${describeIssued(item)}, because your access depends on it\n`);
    else {
      await revoke(client, item).catch(ignoring("NOT_FOUND"));
      tell(`Revoked ${describeIssued(item)}\n`);
    }
  }
}

function revoke(client: ControlClient, { id, kind, name }: IssuedItem): Promise<unknown> {
  if (kind === "join token") return client.call("RevokeJoinToken", { id });
  if (kind === "login rule") return client.call("RemoveLoginRule", { name });
  return client.call("RevokeUser", { name, keyId: kind === "user" ? "" : id });
}

function advise({ tell }: CommandContext, name: string, issued: IssuedAccess): void {
  if (issued.roles.includes("admin") || issued.items.length > 0) {
    if (issued.unattributed > 0)
      tell(`Note: some access has no recorded creator; review ${listings}\n`);
    tell(
      `Note: an administrator can have copied the swarm's keys, and added receivers; to rotate and remove them, run '${formatOffboardCommand(name, "--admin")}'\n`,
    );
  } else if (issued.roles.includes("deployer"))
    tell(`Note: ${name} could read the secrets and variables of the granted stacks; rotate them\n`);
}
