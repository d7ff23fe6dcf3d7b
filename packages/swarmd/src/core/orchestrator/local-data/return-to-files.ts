// A replica leaves its node if its mounts have never had files, but its old task can still write some: as it stops, or on a
// node that is only cut off. The replica returns to them, unless it has written files of its own since.

import type { Task } from "@swarmkit/proto/types";
import { isWanted } from "@swarmkit/spec";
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
import { hasStarted, isHeld, planCopyRecord } from "@swarmkit/spec/local-data";
import { type CopyRecord, copyRecords, isUnusedCopy } from "@swarmkit/spec/records";
import { keyOf } from "@swarmkit/spec/swarm-state";
import type { Millis } from "../../lib/time.ts";
import { putCopy } from "../../local-data/volume-copies.ts";
import { changeRecord } from "../../records/records.ts";
import type { Batch, ReadView, StoreEvent } from "../../store/types.ts";
import { rejectOnOtherCopy } from "./enforce-copies.ts";

export function returnToFiles(store: Batch, event: StoreEvent, now: Millis): void {
  if (event.table !== "resource" || event.kind !== "update") return;
  const { object, old } = event;
  if (object.kind === copyRecords.kind && isUnusedCopy(copyRecords.read(old)))
    returnToVolume(store, copyRecords.read(object), now);
  if (object.kind !== directoryRecords.kind) return;
  const [before, record] = [directoryRecords.read(old), directoryRecords.read(object)];
  if (!before.isDiverged) returnToDirectory(store, keyOf(directoryRecords, object), record, now);
  if (before.isUnused && !record.isUnused && before.nodeId === record.nodeId)
    recallReplacements(store, record, now);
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

/** The empty copy stays related, so it is reported as diverged if its task writes to it as it stops. */
function returnToVolume(store: Batch, copy: CopyRecord, now: Millis): void {
  if (copy.isUnused || copy.presence !== "reported") return;
  const used = findUsedInstead(store, copy);
  if (used === undefined || used.isPerNode) return;
  if (!isUnusedCopy(used) && used.presence !== "reserved") return;
  const tasks = listFreeUsers(store, copy.name, used.nodeId);
  if (tasks === undefined) return;
  const marker = { ...copy, generation: copy.generation + 1, divergence: used.divergence + 1 };
  const chosen = planCopyRecord(listCopies(store, copy.name), copy, "chosen", marker);
  store.update((transaction) => putCopy(transaction, chosen));
  for (const task of tasks) rejectOnOtherCopy(store, task, `volume ${copy.name}`, now);
}

function returnToDirectory(store: Batch, key: string, record: DirectoryRecord, now: Millis): void {
  const { formerHostnames, hostname, isDiverged, isUnused, nodeId, path } = record;
  if (!isDiverged || !isUnused || formerHostnames.length !== 1) return;
  const node = store
    .find("node", { by: "all" })
    .find((it) => formerHostnames.includes(toHostName(it).hostname));
  const tasks = listFreeUsers(store, path, nodeId);
  if (node === undefined || tasks === undefined) return;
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
