// Checks that a leadership change in a converged swarm does not disturb running tasks.
import type { Task } from "../../../packages/proto/gen/types.ts";
import { isUpdateUnderWay, isWanted } from "../../../packages/spec/src/index.ts";
import type { ReadView } from "../../../packages/swarmd/src/core/store/types.ts";

/**
 * Returns the tasks that were running before the leadership change and have since been stopped. Ignores tasks that
 * exited on their own because of earlier faults. Such an exit can free capacity for a blocked update, which then stops
 * its next task under any leader, so those tasks are ignored too.
 */
export function findStopped(before: ReadView, after: ReadView): readonly Task[] {
  // Tasks that were already marked for shutdown stop under any leader.
  const running = before.find("task", { by: "task-state", state: "RUNNING" }).filter(isWanted);
  const stateNow = ({ id }: Task): string => after.get("task", id)?.status.state ?? "REMOVE";
  const gone = running.filter((task) => stateNow(task) !== "RUNNING");
  const hasEnded = (task: Task): boolean => ["COMPLETE", "FAILED"].includes(stateNow(task));
  const isRoomFree = gone.some(hasEnded);
  // An update also continues under any leader once a task that was starting runs.
  const hasAdvanced = ({ serviceId }: Task): boolean =>
    before
      .find("task", { by: "service", serviceId })
      .some(
        (it) => it.nodeId !== "" && it.status.state !== "RUNNING" && stateNow(it) === "RUNNING",
      );
  const mayResume = (task: Task): boolean =>
    isBeingUpdated(before, task) &&
    (isRoomFree || hasAdvanced(task) || awaitsAbsentNode(before, task));
  return gone.filter((task) => !hasEnded(task) && !mayResume(task));
}

/** A demoted manager has no agent. A global update waits for its task there, whereas a new leader goes on. */
function awaitsAbsentNode(view: ReadView, { serviceId }: Task): boolean {
  return view
    .find("task", { by: "service", serviceId })
    .filter((task) => isWanted(task) && task.status.state === "PENDING")
    .some(({ nodeId }) => nodeId.startsWith("manager-"));
}

function isBeingUpdated(view: ReadView, { serviceId }: Task): boolean {
  const service = view.get("service", serviceId);
  return service !== undefined && isUpdateUnderWay(service);
}
