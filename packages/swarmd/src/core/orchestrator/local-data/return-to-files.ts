// A replica leaves its node if its mounts have never had files, but its old task can still write some: as it stops, or on a
// node that is only cut off. The replica returns to them, unless it has written files of its own since. A running
// task is stopped first, because it may write those only then.

import type { Resource, Task } from "@swarmkit/proto/types";
import { isTerminal, isWanted } from "@swarmkit/spec";
import {
  type Binding,
  bindingsOf,
  copyOn,
  findLabels,
  findUsedInstead,
  listCopies,
  protectsPlace,
  toData,
  usersOf,
} from "@swarmkit/spec/data-model";
import {
  type DirectoryRecord,
  directoryRecords,
  toHostName,
  unknownDirectory,
} from "@swarmkit/spec/directories";
import { taskMarkers } from "@swarmkit/spec/labels";
import { hasStarted, isHeld, planCopyRecord } from "@swarmkit/spec/local-data";
import { type CopyRecord, copyRecords, isUnusedCopy } from "@swarmkit/spec/records";
import { findResources, keyOf } from "@swarmkit/spec/swarm-state";
import type { Millis } from "../../lib/time.ts";
import { putCopy } from "../../local-data/volume-copies.ts";
import { changeRecord } from "../../records/records.ts";
import type { Batch, ReadView, StoreEvent } from "../../store/types.ts";
import { mustWrite } from "../writes.ts";
import { rejectOnOtherCopy } from "./enforce-copies.ts";

export function returnToFiles(store: Batch, event: StoreEvent, now: Millis): void {
  if (event.table === "task" && event.kind === "update" && !isTerminal(event.old.status.state))
    finishRecall(store, event.object, now);
  if (event.table !== "resource" || event.kind === "remove") return;
  const { object } = event;
  const old = event.kind === "update" ? event.old : undefined;
  if (object.kind === copyRecords.kind) {
    const copy = copyRecords.read(object);
    const before = old ? [copyRecords.read(old)] : listFormerRecords(store, copy);
    if (before.every(isUnusedCopy)) returnToVolume(store, copy, now, true);
  }
  if (object.kind !== directoryRecords.kind || old === undefined) return;
  const [before, record] = [directoryRecords.read(old), directoryRecords.read(object)];
  if (!before.isDiverged) returnToDirectory(store, object, now, true);
  if (before.isUnused && !record.isUnused && before.nodeId === record.nodeId)
    recallReplacements(store, record, now);
}

/** A host that has rejoined reports its copy under a new node ID. Its former record may be gone if that was unused. */
function listFormerRecords(view: ReadView, copy: CopyRecord): readonly CopyRecord[] {
  return listCopies(view, copy.name).filter(
    ({ dataId, nodeId }) => dataId === copy.dataId && nodeId !== copy.nodeId,
  );
}

/** The recalled tasks have reported any files by the time they have all stopped. */
function finishRecall(store: Batch, task: Task, now: Millis): void {
  const name = task.annotations.labels[taskMarkers.recalledBy];
  if (name === undefined || !isTerminal(task.status.state)) return;
  const isStopping = ({ annotations, status }: Task): boolean =>
    annotations.labels[taskMarkers.recalledBy] === name && !isTerminal(status.state);
  if (store.find("task", { by: "node", nodeId: task.nodeId }).some(isStopping)) return;
  for (const copy of listCopies(store, name)) returnToVolume(store, copy, now, false);
  for (const resource of findResources(store, directoryRecords, ""))
    if (directoryRecords.read(resource).path === name)
      returnToDirectory(store, resource, now, false);
}

/** Has the orchestrator stop the tasks that run, or whose start may be unreported. Returns whether there are any. */
function recall(store: Batch, tasks: readonly Task[], name: string): boolean {
  const running = tasks.filter(
    (it) => (hasStarted(it) || it.desiredState === "RUNNING") && !isTerminal(it.status.state),
  );
  for (const task of running) {
    const labels = { ...task.annotations.labels, [taskMarkers.recalledBy]: name };
    const marked = { ...task, annotations: { ...task.annotations, labels } };
    store.update((transaction) => mustWrite(transaction.update("task", marked)));
  }
  return running.length > 0;
}

/** A directory's record follows a task only when that starts. */
function recallReplacements(store: Batch, { path, service }: DirectoryRecord, now: Millis): void {
  const [{ id: serviceId = "" } = {}] = store.find("service", { by: "name", name: service });
  for (const task of store.find("task", { by: "service", serviceId })) {
    if (task.nodeId === "" || !isWanted(task) || hasStarted(task) || isHeld(task)) continue;
    const isAway = ({ name, place }: Binding): boolean =>
      name === path && place?.isRequired === true && place.nodeId !== task.nodeId;
    if (bindingsOf(store, task).some(isAway)) rejectOnOtherCopy(store, task, path, now);
  }
}

/** The empty copy stays related, so it is reported as diverged if a task still writes to it. */
function returnToVolume(store: Batch, copy: CopyRecord, now: Millis, mayRecall: boolean): void {
  if (copy.isUnused || copy.presence !== "reported") return;
  const used = findUsedInstead(store, copy);
  if (used === undefined || used.isPerNode) return;
  if (!isUnusedCopy(used) && used.presence !== "reserved") return;
  const tasks = listFreeUsers(store, copy.name, used.nodeId);
  if (tasks === undefined || (mayRecall && recall(store, tasks, copy.name))) return;
  const marker = { ...copy, generation: copy.generation + 1, divergence: used.divergence + 1 };
  const chosen = planCopyRecord(listCopies(store, copy.name), copy, "chosen", marker);
  store.update((transaction) => putCopy(transaction, chosen));
  for (const task of tasks) rejectOnOtherCopy(store, task, `volume ${copy.name}`, now);
}

function returnToDirectory(
  store: Batch,
  resource: Resource,
  now: Millis,
  mayRecall: boolean,
): void {
  const [key, record] = [keyOf(directoryRecords, resource), directoryRecords.read(resource)];
  const { formerHostnames, hostname, isDiverged, isUnused, nodeId, path } = record;
  if (!isDiverged || !isUnused || formerHostnames.length !== 1) return;
  const node = store
    .find("node", { by: "all" })
    .find((it) => formerHostnames.includes(toHostName(it).hostname));
  const tasks = listFreeUsers(store, path, nodeId);
  if (node === undefined || tasks === undefined) return;
  if (mayRecall && recall(store, tasks, path)) return;
  const back = {
    ...unknownDirectory,
    ...toHostName(node),
    formerHostnames: [],
    unusedOn: [hostname],
  };
  store.update((transaction) => changeRecord(transaction, directoryRecords, key, back));
  for (const task of tasks) rejectOnOtherCopy(store, task, path, now);
}

/** Returns the tasks that use the node's copy, or undefined if one of them would lose something by leaving. */
function listFreeUsers(view: ReadView, name: string, nodeId: string): readonly Task[] | undefined {
  const tasks = usersOf(view, copyOn(view, toData(name), nodeId)).filter(
    (task) => task.nodeId === nodeId,
  );
  const isFree = (task: Task): boolean =>
    task.slot > 0 &&
    protectsPlace(view, findLabels(view, task)) &&
    (!hasStarted(task) ||
      bindingsOf(view, task).every(
        (it) => it.isFree || it.isUnused || !it.isWritable || it.name === name,
      ));
  return tasks.every(isFree) ? tasks : undefined;
}
