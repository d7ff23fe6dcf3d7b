// While a safe update, or a cluster member's, is paused by a failure or waits for a dependency, the instances that it has not
// reached keep the previous version, so that crashes, lost nodes and scaling cannot spread the new one. Their tasks say which those are.
import type { Service, Task } from "@swarmkit/proto/types";
import { isClusterMember } from "../clusters/members.ts";
import { isWanted } from "../liveness.ts";
import { isGlobal } from "../service-mode.ts";
import { findCluster, type SwarmState } from "../swarm-state.ts";
import { isTaskDirty } from "../task-dirty.ts";
import { wireTexts } from "../text/wire-texts.ts";
import { hasSafeUpdates, listWrites } from "./update-rules.ts";

export type Place = Pick<Task, "nodeId" | "slot">;

/** Also true for a held update, so the caller must look for a hold first. */
export function isSafeUpdateStalled(view: SwarmState, service: Service): boolean {
  const { previousSpec, spec, updateStatus } = service;
  if (updateStatus === undefined || previousSpec === undefined) return false;
  const { message, state } = updateStatus;
  const isWaiting = state === "UPDATING" && wireTexts.awaitsDependency.parse(message);
  if (state !== "PAUSED" && !isWaiting) return false;
  return hasSafeUpdates(spec, findCluster(view)?.spec) || isClusterMember(service);
}

/** `proven` is the service with its previous spec. */
export function isUnreached(view: SwarmState, proven: Service, place: Place): boolean {
  const tasks = findTasks(view, proven, place);
  const isLater = (task: Task): boolean =>
    (task.specVersion?.index ?? Infinity) > (proven.specVersion?.index ?? -1) &&
    isTaskDirty(proven, task, view.get("node", task.nodeId));
  const wanted = tasks.filter(isWanted);
  if (wanted.length > 0) return !wanted.every(isLater);
  if (listWrites(proven.spec).length === 0) return true;
  // Unless the history reaches back to the previous version, it may have lost a task that has migrated the data.
  return !tasks.every(isLater) && !tasks.some((it) => isLater(it) && mayHaveRun(it));
}

/** The leader also rejects tasks that are running. */
function mayHaveRun({ status }: Task): boolean {
  return status.state !== "REJECTED" || Boolean(status.container?.containerId);
}

function findTasks(view: SwarmState, { id, spec }: Service, place: Place): readonly Task[] {
  if (!isGlobal(spec)) return view.find("task", { by: "slot", serviceId: id, slot: place.slot });
  const onNode = view.find("task", { by: "node", nodeId: place.nodeId });
  return onNode.filter(({ serviceId }) => serviceId === id);
}
