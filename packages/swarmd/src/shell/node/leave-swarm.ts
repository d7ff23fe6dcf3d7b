// Removes this node from its swarm at the request of the host's administrator.
import type { LeaveSwarmRequest, LeaveSwarmResponse } from "@swarmkit/proto/types";
import { type Outcome, refuse, succeed } from "../../core/lib/outcome.ts";
import { whyManagerStays } from "../../core/node/manager-departure.ts";
import type { SecurityConfig } from "../identity/security-config.ts";
import { clearStateDir } from "../identity/state-dir/clear-state-dir.ts";
import type { StatePaths } from "../identity/state-dir/state-paths.ts";
import type { ManagerSupervisor } from "./manager-supervisor.ts";
import type { Removal } from "./removal.ts";

export interface LeavingNode {
  readonly paths: StatePaths;
  readonly removal: Removal;
  readonly security: SecurityConfig;
  readonly supervisor: ManagerSupervisor;
}

/** Resolves when all swarm state has been removed from this node. The process must then exit. */
export async function leaveSwarm(
  { force }: LeaveSwarmRequest,
  { paths, removal, security, supervisor }: LeavingNode,
  releasedStacks: readonly string[],
): Promise<Outcome<LeaveSwarmResponse>> {
  const { nodeId, role } = security.identity;
  const isManager = role === "swarm-manager";
  const { members } = supervisor;
  if (isManager && !force) {
    return refuse("failed-precondition", whyManagerStays(members, nodeId));
  }
  if (!(await removal.leave()))
    return refuse("unavailable", "this node is already leaving the swarm");
  await supervisor.stop();
  await clearStateDir(paths);
  const isAlone = isManager && members?.length === 1;
  return succeed({
    nodeId: isAlone ? "" : nodeId,
    isManager: isManager && !isAlone,
    releasedStacks,
  });
}
