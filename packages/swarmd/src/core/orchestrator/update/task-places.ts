// Determines whether a service's tasks occupy capacity on nodes, and whether an update frees any. An unscheduled task
// is not running, so replacing it does not reduce availability.
import type { Service, Task } from "@swarmkit/proto/types";
import { compareTaskStates, isTerminal, isWanted, meetsConstraints } from "@swarmkit/spec";
import { isNodeInvalid, takesTasks } from "@swarmkit/spec/fitness";
import { isHeld, localVolumesOf } from "@swarmkit/spec/local-data";
import { hostPorts } from "../../model/networks/host-ports.ts";
import { compareByCreation } from "../../model/task-time.ts";
import type { ReadView } from "../../store/types.ts";
import { NodeAllowance } from "../constraint-enforcer/node-allowance.ts";
import { findInstanceTasks, instanceOf } from "../instance.ts";
import type { TaskChange } from "./watched-tasks.ts";

/**
 * Whether the task has been scheduled. A global task is unscheduled while it waits for capacity on its node. A task
 * abandoned before it was scheduled is SHUTDOWN but has no node.
 */
export function isPlaced({ nodeId, status }: Task): boolean {
  return nodeId !== "" && compareTaskStates(status.state, "ASSIGNED") >= 0;
}

/**
 * Whether the task is unscheduled and no capacity was freed for it, because its predecessor was also unscheduled or
 * lost its node. An update does not wait for such a task, since there may be no room for any version of it.
 */
export function isWithoutPlace(view: ReadView, service: Service, task: Task): boolean {
  if (isPlaced(task)) return false;
  const before = findPredecessor(view, service, task);
  return before !== undefined && hadNoPlace(view, before);
}

/** Whether the task was scheduled even though no capacity was freed for it. */
export function hasGainedPlace(view: ReadView, service: Service, task: Task): boolean {
  if (!isPlaced(task)) return false;
  const before = findPredecessor(view, service, task);
  return before !== undefined && hadNoPlace(view, before);
}

/** Whether the change shows that the task was just scheduled. A move's task is ignored, since the move waits for the update. */
export function hasBeenPlaced({ task, before }: TaskChange): boolean {
  return (
    before !== undefined && !isPlaced(before) && isPlaced(task) && isWanted(task) && !isHeld(task)
  );
}

function findPredecessor(view: ReadView, service: Service, task: Task): Task | undefined {
  return findInstanceTasks(view, instanceOf(task, service))
    .filter((other) => other.id !== task.id && compareByCreation(other, task) < 0)
    .sort(compareByCreation)
    .at(-1);
}

function hadNoPlace(view: ReadView, task: Task): boolean {
  return !isPlaced(task) || isNodeInvalid(view.get("node", task.nodeId));
}

/**
 * Whether a new task could run instead of the old one but not alongside it: they publish the same host port, the node
 * is at its replica limit, they share a volume that allows only one user, or the node with their local volumes is
 * full. A start-first update would then wait forever. With `yieldsResources`, any full node counts.
 */
export function needsPlaceOf(
  view: ReadView,
  task: Task,
  old: Task,
  yieldsResources = false,
): boolean {
  const isInTheWay =
    localVolumesOf(task.spec).length > 0 ||
    sharesPort(task, old) ||
    sharesVolume(view, task, old) ||
    isCountedOut(view, task, old);
  return (isInTheWay || yieldsResources) && fitsOnlyInstead(view, task, old, isInTheWay);
}

/** Like `needsPlaceOf`, for the task of another service. */
export function needsCapacityOf(view: ReadView, task: Task, other: Task): boolean {
  const isInTheWay = sharesPort(task, other) || sharesVolume(view, task, other);
  return fitsOnlyInstead(view, task, other, isInTheWay);
}

function fitsOnlyInstead(view: ReadView, task: Task, old: Task, isInTheWay: boolean): boolean {
  const node = view.get("node", old.nodeId);
  if (node === undefined || !takesTasks(node)) return false;
  if (isTerminal(old.status.state) || !meetsConstraints(task.spec, node)) return false;
  const allowance = new NodeAllowance(node.description?.resources);
  for (const other of view.find("task", { by: "node", nodeId: node.id })) {
    const isThere = other.id !== old.id && isPlaced(other) && !isTerminal(other.status.state);
    if (isThere) allowance.claim(other);
  }
  if (!allowance.claim(task)) return false;
  // If both fit, the task is waiting for something else, and stopping the old one would not help.
  const hasDevices = (it: Task): boolean =>
    Boolean(it.spec.resources?.reservations?.generic.length);
  return isInTheWay || !allowance.claim(old) || (hasDevices(task) && hasDevices(old));
}

function sharesPort(task: Task, old: Task): boolean {
  const ports = new Set(hostPorts(old));
  return hostPorts(task).some((port) => ports.has(port));
}

export function sharesVolume(view: ReadView, { spec }: Task, old: Task): boolean {
  return old.volumes.some(({ id, source }) => {
    const mounts = (spec.container?.mounts ?? []).filter(
      (candidate) => candidate.type === "CLUSTER" && candidate.source === source,
    );
    const sharing = view.get("volume", id)?.spec.accessMode?.sharing;
    return mounts.some((it) => sharing === "NONE" || (sharing === "ONE_WRITER" && !it.readonly));
  });
}

/** Whether the node has reached the `--replicas-max-per-node` limit. */
function isCountedOut(view: ReadView, task: Task, { nodeId }: Task): boolean {
  const max = task.spec.placement?.maxReplicas ?? 0;
  if (max === 0) return false;
  const onNode = view.find("task", { by: "node", nodeId });
  return (
    onNode.filter((other) => other.serviceId === task.serviceId && isWanted(other)).length >= max
  );
}
