// Applies a change of a volume's current copy to the tasks that are already on nodes.

import type { Task } from "@swarmkit/proto/types";
import { isGlobal, isTerminal, isWanted, meetsConstraints } from "@swarmkit/spec";
import {
  currentOf,
  findCopy,
  findLabels,
  findMount,
  listCopies,
  locateVolume,
  protectsPlace,
  sharersOf,
  usersOf,
  volumeOn,
} from "@swarmkit/spec/data-model";
import { isNodeInvalid } from "@swarmkit/spec/fitness";
import { findServiceOf } from "@swarmkit/spec/in-force";
import { taskMarkers } from "@swarmkit/spec/labels";
import {
  type CurrentCopy,
  dataLeftOn,
  isHeld,
  isOnNode,
  listGivenUp,
  listVolumeMounts,
  withRivals,
} from "@swarmkit/spec/local-data";
import type { CopyRecord } from "@swarmkit/spec/records";
import { wireTexts } from "@swarmkit/spec/text";
import { type Millis, toTimestamp } from "../../lib/time.ts";
import type { Batch, ReadView } from "../../store/types.ts";
import { isNodeLost } from "../task-health.ts";
import { isPlaced } from "../update/task-places.ts";
import { mustWrite } from "../writes.ts";

/** Rejects the tasks that use another copy, which the orchestrator then replaces, and updates the warnings of the others. */
export function enforceCopies(store: Batch, name: string, now: Millis): void {
  const copies = listCopies(store, name);
  const givenUp = listGivenUp(copies);
  const abandonedOn = copies
    .filter(({ dataId, state }) => state === "discarded" || givenUp.has(dataId))
    .map(({ nodeId }) => nodeId);
  const hasConflict =
    givenUp.size > 0 ||
    copies.some(({ divergence, presence }) => divergence > 0 || presence === "missing");
  for (const task of findUsers(store, name, hasConflict ? copies : [])) {
    if (abandonedOn.includes(task.nodeId) || readsWithoutData(store, task, name))
      rejectOnOtherCopy(store, task, `volume ${name}`, now);
    else reviseWarning(store, task);
  }
}

/**
 * A reader that also writes is left alone while its node is lost. It is judged once the node has returned, and its
 * reservations have become copies. The node's report of them usually comes first, but not if its engine is slow.
 */
export function enforceOnReturn(store: Batch, tasks: readonly Task[], now: Millis): void {
  for (const task of tasks) {
    const mounts = listVolumeMounts(task);
    const isReserved = (name: string): boolean =>
      findCopy(store, name, task.nodeId)?.presence === "reserved";
    if (mounts.some(({ isWritable, name }) => isWritable && isReserved(name))) continue;
    const read = mounts.find(({ name }) => readsWithoutData(store, task, name));
    if (read !== undefined && isEnforceable(store, task))
      rejectOnOtherCopy(store, task, `volume ${read.name}`, now);
  }
}

export function rejectOnOtherCopy(store: Batch, task: Task, data: string, now: Millis): void {
  if (isTerminal(task.status.state)) return;
  const err = `the current copy of ${data} is on another node`;
  const rejection = { state: "REJECTED", err, timestamp: toTimestamp(now) } as const;
  const message = wireTexts.onOtherCopy.format();
  update(store, { ...task, status: { ...task.status, ...rejection, message } });
}

/** Returns the volume's readers, and all users of the given copies. */
function findUsers(view: ReadView, name: string, copies: readonly CopyRecord[]): readonly Task[] {
  const readers = sharersOf(view, name).filter(({ mount }) => !mount.isWritable);
  const tasks = [
    ...copies.flatMap(({ nodeId }) => usersOf(view, volumeOn(name, nodeId))),
    ...readers.flatMap(({ service }) =>
      view.find("task", { by: "service", serviceId: service.id }),
    ),
  ];
  const unique = new Map(tasks.map((task) => [task.id, task]));
  return [...unique.values()].filter((task) => isEnforceable(view, task));
}

function isEnforceable(view: ReadView, task: Task): boolean {
  const service = view.get("service", task.serviceId);
  const isLive = isWanted(task) && isPlaced(task) && !isTerminal(task.status.state);
  return isLive && !isHeld(task) && service !== undefined && !isGlobal(service.spec);
}

/** A reader follows its volume's data to any usable node that its constraints allow. */
function readsWithoutData(view: ReadView, task: Task, name: string): boolean {
  const mount = findMount(task, name);
  if (mount?.isWritable !== false || task.jobIteration !== undefined) return false;
  if (dataLeftOn(task) !== undefined) return false;
  // A rejection frees the volumes that the task has reserved, but on a lost node it may have written to them unseen.
  const writes = listVolumeMounts(task).some(({ isWritable }) => isWritable);
  if (writes && isNodeLost(view.get("node", task.nodeId))) return false;
  // Nor does a reader give up a separate copy of one volume for another.
  const hasOwn = listVolumeMounts(task).some(
    (it) => it.name !== name && findCopy(view, it.name, task.nodeId)?.isPerNode,
  );
  if (hasOwn && protectsPlace(view, findLabels(view, task))) return false;
  const { current, node } = locateVolume(view, task, mount) ?? {};
  if (current === undefined || node === undefined || isOnNode(current, task.nodeId)) return false;
  const { generation, isPerNode } = current.record;
  // The service's constraints count, because an update of the placement alone replaces no task.
  const spec = findServiceOf(view, task)?.spec.task ?? task.spec;
  return generation > 0 && !isPerNode && !isNodeInvalid(node) && meetsConstraints(spec, node);
}

/** Points the task's warning at the node that has the other data now, or withdraws it if no node has. */
function reviseWarning(store: Batch, task: Task): void {
  const leftOn = dataLeftOn(task);
  if (leftOn === undefined) return;
  const nodeId = followLeftData(store, task, leftOn);
  if (nodeId === leftOn) return;
  const { [taskMarkers.dataLeftOn]: _, ...others } = task.annotations.labels;
  const labels = nodeId === undefined ? others : { ...others, [taskMarkers.dataLeftOn]: nodeId };
  update(store, { ...task, annotations: { ...task.annotations, labels } });
}

/** Returns the node that now has the data which the task has left on `leftOn`. */
function followLeftData(view: ReadView, task: Task, leftOn: string): string | undefined {
  const isOn = (copy: CurrentCopy, nodeId: string): boolean =>
    copy.record.nodeId === nodeId || isOnNode(copy, nodeId);
  const families = listVolumeMounts(task)
    .flatMap(({ name }) => currentOf(view, name))
    .map(withRivals);
  const isLocal = leftOn === task.nodeId;
  if (!isLocal && families.flat().some((copy) => isOn(copy, leftOn))) return leftOn;
  // A host that has rejoined reports the data under a new node ID.
  const rival = families
    .filter((family) => family.some((copy) => isOn(copy, task.nodeId)))
    .flat()
    .find((copy) => !isOn(copy, task.nodeId));
  return rival?.record.nodeId ?? (isLocal ? leftOn : undefined);
}

function update(store: Batch, task: Task): void {
  store.update((transaction) => mustWrite(transaction.update("task", task)));
}
