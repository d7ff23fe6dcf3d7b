// Finds where the slot of a waiting task was last placed. A global service's slot is its node.
import type { Task } from "@swarmkit/proto/types";
import { compareTaskStates, isTerminal } from "@swarmkit/spec";
import { failsOver } from "@swarmkit/spec/data-model";
import { hasLeaseExpired } from "@swarmkit/spec/fencing";
import { creationTime } from "../model/task-time.ts";
import type { ReadView } from "../store/types.ts";

export type SlotOf = Pick<Task, "serviceId" | "slot" | "nodeId">;

/** Leaves out the tasks that were removed by scaling down or by a job's next run. */
export function findSlotTasks(
  { nodeId, serviceId, slot }: SlotOf,
  view: ReadView,
): readonly Task[] {
  const tasks =
    slot === 0 && nodeId !== ""
      ? view.find("task", { by: "node", nodeId })
      : view.find("task", { by: "slot", serviceId, slot });
  return tasks.filter((task) => task.serviceId === serviceId && task.desiredState !== "REMOVE");
}

/** Returns the slot's newest task that has been assigned to a node. */
export function findLastPlaced(slot: SlotOf, view: ReadView): Task | undefined {
  const isLive = ({ status }: Task): number => Number(!isTerminal(status.state));
  return findSlotTasks(slot, view)
    .filter(({ nodeId, status }) => nodeId !== "" && compareTaskStates(status.state, "PENDING") > 0)
    .sort((left, right) => creationTime(left) - creationTime(right) || isLive(left) - isLive(right))
    .at(-1);
}

/** Returns the node to avoid because the slot's lease has just expired there. It is probably lost, but may still be READY. */
export function findExpiredNodeId(task: Task, view: ReadView): string | undefined {
  const last = failsOver(view, task) ? findLastPlaced(task, view) : undefined;
  return last !== undefined && hasLeaseExpired(last) ? last.nodeId : undefined;
}
