// Says which copy a task gets on a node, and which tasks use a copy.

import type { Task } from "@swarmkit/proto/types";
import { isWanted } from "../../liveness.ts";
import type { SwarmState } from "../../swarm-state.ts";
import { isTerminal } from "../../task-state.ts";
import { isHeld } from "../task-moves.ts";
import type { VolumeUser } from "../volume-mounts.ts";
import { type Copy, type Data, listMounted, mountsData, overlaps, sharedSite } from "./data.ts";
import { isOnDiskOf } from "./directory-locator.ts";

/** Returns the copy that a mount of the data on this node gets. */
export function copyOn(state: SwarmState, { kind, name }: Data, nodeId: string): Copy {
  const isShared = kind === "path" && !isOnDiskOf(state, name, nodeId);
  return { kind, name, site: isShared ? sharedSite : nodeId };
}

/** Whether a task on this node would use the copy. */
export function reaches(state: SwarmState, user: VolumeUser, nodeId: string, copy: Copy): boolean {
  return listMounted(user).some(
    (it) => mountsData(it, copy) && overlaps(copyOn(state, it, nodeId), copy),
  );
}

/** Returns the tasks that are meant to run on the copy. */
export function usersOf(state: SwarmState, copy: Copy): readonly Task[] {
  const isLocal = copy.kind !== "path" && copy.site !== sharedSite;
  return state
    .find("task", isLocal ? { by: "node", nodeId: copy.site } : { by: "all" })
    .filter((task) => isMeantToRun(task) && reaches(state, task, task.nodeId, copy));
}

/** A job's task stays wanted after it ends. */
function isMeantToRun(task: Task): boolean {
  const hasEnded = task.jobIteration !== undefined && isTerminal(task.status.state);
  return task.nodeId !== "" && isWanted(task) && !isHeld(task) && !hasEnded;
}
