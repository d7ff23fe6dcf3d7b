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
      "also revoke the users, keys, invitations, login rules and join tokens that the user has issued",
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
      if (rules.length > 0)
        context.report({ kind: "note", text: `${name} can log in again ${how}` });
      if (flags.issued) await revokeIssued(context, name, issued);
      else if (issued?.items.length) {
        const text = `access that ${name} has issued is still valid:`;
        const items = issued.items.map(describeIssued);
        const lines = items.map((item) => `  ${item}\n`).join("");
        context.report(
          { kind: "warning", text: `${text} ${items.join(", ")}` },
          {
            tell: `Warning: ${text}\n${lines}To revoke all of it, repeat the command with --issued.\n`,
          },
        );
      }
      // Revoking one key is a part of a routine rotation.
      if (issued && (flags.issued || !flags.key)) advise(context, name, issued);
    });
  },
});

/** One request for each item gives each an entry in the audit log. */
async function revokeIssued(
  { client, report }: CommandContext,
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
      report({
        kind: "warning",
        text: `kept ${describeIssued(item)}, because your access depends on it`,
      });
    else {
      await revoke(client, item).catch(ignoring("NOT_FOUND"));
      report({ kind: "info", text: `Revoked ${describeIssued(item)}` });
    }
  }
}

function revoke(client: ControlClient, { id, kind, name }: IssuedItem): Promise<unknown> {
  if (kind === "join token") return client.call("RevokeJoinToken", { id });
  if (kind === "login rule") return client.call("RemoveLoginRule", { name });
  return client.call("RevokeUser", { name, keyId: kind === "user" ? "" : id });
}

function advise({ report }: CommandContext, name: string, issued: IssuedAccess): void {
  if (issued.roles.includes("admin") || issued.items.length > 0) {
    if (issued.unattributed > 0)
      report({
        kind: "note",
        text: "some access has no recorded creator",
        remedy: `review ${listings}`,
      });
    report({
      kind: "note",
      text: "an administrator can have copied the swarm's keys, and added receivers",
      remedy: `to rotate and remove them, run '${formatOffboardCommand(name, "--admin")}'`,
    });
  } else if (issued.roles.includes("deployer"))
    report({
      kind: "note",
      text: `${name} could read the secrets and variables of the granted stacks`,
      remedy: "rotate them",
    });
}
