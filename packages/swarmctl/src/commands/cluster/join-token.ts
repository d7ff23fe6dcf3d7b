import type { Cluster } from "@swarmkit/proto/types";
import { usageError } from "../../base/errors.ts";
import { parseChoice } from "../../base/parse/choice.ts";
import { formatJoinToken, joinTokenOf, type TokenRole } from "../../format/join-token.ts";
import { checkNotHidden } from "../../operations/caller-rights.ts";
import { changeCluster } from "../../operations/change-cluster.ts";
import type { CommandContext } from "../../operations/command/context.ts";
import { type AnyCommand, defineCommand } from "../../operations/command/define-command.ts";
import { findCluster } from "../../operations/find-object.ts";
import { type CreateFlags, createFlags, createToken, wantsNewToken } from "./create-token.ts";

interface Flags extends CreateFlags {
  readonly quiet: boolean;
  readonly rotate: boolean;
}

const roles = { worker: "worker", manager: "manager" } as const;
const rotationOf = { worker: "workerJoinToken", manager: "managerJoinToken" } as const;

export const clusterJoinToken: AnyCommand = defineCommand<Flags>({
  summary: "Show or rotate a permanent join token, or create one that expires",
  argument: { name: "role", choices: Object.keys(roles) },
  flags: {
    quiet: { kind: "switch", short: "q", summary: "print only the token" },
    rotate: {
      kind: "switch",
      summary:
        "rotate the token first, and revoke the role's expiring tokens; nodes are not affected",
    },
    ...createFlags,
  },
  async run(context, { names: [wanted], flags }) {
    if (wanted === "ls" || wanted === "list")
      throw usageError(
        `invalid role "${wanted}"`,
        "another command lists tokens",
        "run 'swarmctl cluster token ls'",
      );
    const role = parseChoice(roles)(wanted);
    if (!role.ok) throw usageError(`invalid role "${wanted}"`, role.why, role.remedy);
    if (wantsNewToken(flags)) return await createToken(context, role.value, flags);
    const seen = await findCluster(context);
    const rotation = { [rotationOf[role.value]]: true };
    const cluster = flags.rotate === true ? await changeCluster(context, seen, { rotation }) : seen;
    if (joinTokenOf(cluster, role.value) === "")
      await checkNotHidden(context.client, "the join token", ["viewer", "deployer"]);
    if (flags.quiet === true) context.write(`${joinTokenOf(cluster, role.value)}\n`);
    else await writeJoinToken(context, cluster, role.value);
  },
});

/** Prints a join token and the command that uses it. */
export async function writeJoinToken(
  context: CommandContext,
  cluster: Cluster,
  role: TokenRole,
): Promise<void> {
  const { nodes } = await context.client.call("ListNodes", { filters: { roles: ["MANAGER"] } });
  context.write(formatJoinToken(joinTokenOf(cluster, role), role, nodes));
}
