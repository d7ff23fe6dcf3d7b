// A leader that cannot enforce roles refuses all users.
import { listResources } from "@swarmkit/proto/records";
import type { Node } from "@swarmkit/proto/types";
import { loginRuleRecords, userRecords } from "@swarmkit/spec/access";
import { findUnawareManagers } from "@swarmkit/spec/policies";
import type { CommandContext } from "../../cli/command/context.ts";
import type { ControlClient } from "../../client/control-client.ts";
import { nameSome } from "../../format/names.ts";

/** Reads the records, because the leader may be one that lacks the RPCs for users. */
export async function describeLockout(
  client: ControlClient,
  nodes: readonly Node[],
): Promise<string | undefined> {
  const unaware = findUnawareManagers(nodes, "users");
  if (unaware.length === 0) return undefined;
  const holders = await listResources(client, [userRecords, loginRuleRecords]);
  return holders.length === 0
    ? undefined
    : `${nameSome(unaware)} cannot enforce roles, and would refuse all users as the leader`;
}

export async function warnOfLockout(
  { client, tell }: CommandContext,
  promoted: Node,
): Promise<void> {
  const lockout = await describeLockout(client, [{ ...promoted, role: "MANAGER" }]);
  if (lockout !== undefined) tell(`Warning: ${lockout}; upgrade or demote it\n`);
}
