// Keeps the index of volume copies in step with the tasks, services and nodes. The nodes' reports do the rest.
// Writes copy records, slot records that it has adopted, the unmounted records of removed volumes, and the status and labels of tasks on superseded copies.

import type { Task } from "@swarmkit/proto/types";
import {
  findCurrent,
  hasVanished,
  isGlobalData,
  listCopies,
  usersOf,
  volumeOn,
} from "@swarmkit/spec/data-model";
import {
  type CurrentCopy,
  isMoveCommitted,
  planCopyRecord,
  slotRecords,
  versionOf,
  withRivals,
} from "@swarmkit/spec/local-data";
import { unmountedKey, unmountedRecords } from "@swarmkit/spec/local-data-operations";
import { type CopyRecord, copyRecords, isUnusedCopy } from "@swarmkit/spec/records";
import { findResources, listRecordsOn } from "@swarmkit/spec/swarm-state";
import type { Millis } from "../../lib/time.ts";
import { putCopy, removeCopy } from "../../local-data/volume-copies.ts";
import { hasMounts } from "../../model/volume-sources.ts";
import { type Component, listInherited, type Term } from "../../store/component.ts";
import type { Batch, Commit, ReadView, StoreEvent } from "../../store/types.ts";
import { isNodeLost } from "../task-health.ts";
import { enforceCopies, enforceOnReturn } from "./enforce-copies.ts";
import { followDirectories } from "./follow-directories.ts";
import { adoptSlots, followTask } from "./infer-copies.ts";
import { returnToFiles } from "./return-to-files.ts";
import { followCopyRemoval } from "./unmounted-data.ts";

export class CopyTracker implements Component {
  readonly name = "copy-tracker";

  start(store: Batch, now: Millis, term?: Term): void {
    adoptSlots(store);
    for (const task of listInherited(store, term)) followTask(store, task);
    for (const name of pruneAllCopies(store)) {
      recordArrivals(store, name);
      enforceCopies(store, name, now);
    }
  }

  handle({ events }: Commit, store: Batch, now: Millis): void {
    let names: Set<string> | undefined;
    for (const event of events) {
      if (event.table === "task" && event.kind === "update" && hasMounts(event.object))
        followTask(store, event.object);
      returnToFiles(store, event, now);
      followDirectories(store, event, now);
      if (
        event.table === "resource" &&
        event.kind === "update" &&
        event.object.kind === copyRecords.kind
      )
        followCopyRemoval(store, copyRecords.read(event.object));
      const name = findChangedVolume(event);
      if (name !== undefined) names = (names ?? new Set()).add(name);
      enforceOnReturn(store, listReturnedTasks(store, event), now);
    }
    if (events.some(mayFreeRecords)) pruneAllCopies(store);
    if (names === undefined) return;
    const isRemembered = findRemembered(store);
    for (const name of names) {
      recordArrivals(store, name);
      enforceCopies(store, name, now);
      pruneCopies(store, name, isRemembered);
    }
  }

  tick(): void {}

  nextDeadline(): undefined {
    return undefined;
  }
}

/** A committed move's target becomes current at once, because the original's marker, its only proof, can be overwritten. */
function recordArrivals(store: Batch, name: string): void {
  const copies = listCopies(store, name);
  for (const copy of copies) {
    const isIncoming = copy.state === "incoming" && copy.presence === "reported";
    if (!isIncoming || !isMoveCommitted(copies, copy)) continue;
    const arrived = planCopyRecord(copies, copy, "assumed", { ...copy, state: "current" });
    store.update((transaction) => putCopy(transaction, arrived));
  }
}

/** Ignores the most frequent change, which is that of the copy's last user. */
function findChangedVolume(event: StoreEvent): string | undefined {
  if (event.table !== "resource" || event.object.kind !== copyRecords.kind) return undefined;
  const copy = copyRecords.read(event.object);
  if (event.kind !== "update" || copy.presence === "missing") return copy.name;
  const old = copyRecords.read(event.old);
  // A reader may have left a copy before its first files were reported.
  const hasFilled = isUnusedCopy(old) && !isUnusedCopy(copy);
  return hasFilled || versionOf(old) !== versionOf(copy) ? copy.name : undefined;
}

/** Returns the tasks of a node that has returned, or the users of a copy that was only reserved. */
function listReturnedTasks(view: ReadView, event: StoreEvent): readonly Task[] {
  if (event.kind !== "update") return [];
  if (event.table === "node" && isNodeLost(event.old) && !isNodeLost(event.object))
    return view.find("task", { by: "node", nodeId: event.object.id });
  if (event.table !== "resource" || event.object.kind !== copyRecords.kind) return [];
  const { name, nodeId, presence } = copyRecords.read(event.old);
  return presence === "reserved" ? usersOf(view, volumeOn(name, nodeId)) : [];
}

function mayFreeRecords(event: StoreEvent): boolean {
  if (event.kind !== "remove") return false;
  const mounts = event.table === "service" ? event.object.spec.task.container?.mounts : undefined;
  return event.table === "node" || (mounts?.length ?? 0) > 0;
}

/** A removed host may rejoin with its data, so its records are kept, up to this number. */
const lostCopiesMax = 10_000;

/** Returns the names of all volumes. */
function pruneAllCopies(store: Batch): ReadonlySet<string> {
  const all = listCopies(store);
  const gone = all.filter((copy) => isGone(store, copy));
  const isRemembered = findRemembered(store);
  for (const name of new Set(gone.map((copy) => copy.name))) pruneCopies(store, name, isRemembered);
  const surplus = gone.sort((left, right) => right.usedAt - left.usedAt).slice(lostCopiesMax);
  for (const copy of surplus) store.update((transaction) => removeCopy(transaction, copy));
  return new Set(all.map(({ name }) => name));
}

function pruneCopies(
  store: Batch,
  name: string,
  isRemembered: (copy: CopyRecord) => boolean,
): void {
  let copies = listCopies(store, name);
  for (const copy of copies.filter((one) => isGone(store, one) && !isRemembered(one))) {
    const rest = copies.filter((other) => other !== copy);
    if (awaitsGivenUp(copy, rest) || keepsUnmounted(store, copy, rest)) continue;
    const isIncidental = copy.generation === 0 || (copy.isPerNode && copy.writer === "");
    const isLast = !rest.some(({ dataId }) => dataId === copy.dataId) && copy.replaces === "";
    if (!(isIncidental && isLast) && summarize(store, rest) !== summarize(store, copies)) continue;
    store.update((transaction) => removeCopy(transaction, copy));
    copies = rest;
  }
}

/** A choice that a recovery has kept stays until a host has marked the data that it gives up. */
function awaitsGivenUp(choice: CopyRecord, others: readonly CopyRecord[]): boolean {
  if (choice.generation > 0 || choice.replaces === "") return false;
  return !others.some(({ dataId, state }) => dataId === choice.replaces && state === "discarded");
}

/** The note of where an old copy was mounted lasts only as long as one of its copies has a record. */
function keepsUnmounted(view: ReadView, copy: CopyRecord, others: readonly CopyRecord[]): boolean {
  if (others.length > 0 || copy.presence === "missing" || isUnusedCopy(copy)) return false;
  return findResources(view, unmountedRecords, unmountedKey(copy.name)).length > 0;
}

function isGone(view: ReadView, { nodeId, presence }: CopyRecord): boolean {
  return presence === "missing" || view.get("node", nodeId) === undefined;
}

/**
 * A slot finds its data through the record of the node on which it has last run. Each node's records are listed only once,
 * because that also visits all of its copies.
 */
function findRemembered(view: ReadView): (copy: CopyRecord) => boolean {
  const byNode = new Map<string, { serviceIds: ReadonlySet<string>; names: ReadonlySet<string> }>();
  const describeSlots = (nodeId: string) => {
    const slots = listRecordsOn(view, slotRecords, nodeId);
    // A host that rejoins must also get back the slots that have shared its copy with the last writer.
    const left = view.get("node", nodeId)
      ? []
      : slots.filter((it) => view.get("service", it.serviceId));
    return {
      serviceIds: new Set(slots.map(({ serviceId }) => serviceId)),
      names: new Set(left.flatMap(({ volumes }) => volumes)),
    };
  };
  return (copy) => {
    const { name, nodeId, serviceId } = copy;
    const slots = byNode.get(nodeId) ?? describeSlots(nodeId);
    byNode.set(nodeId, slots);
    if (slots.serviceIds.has(serviceId) || slots.names.has(name)) return true;
    return hasVanished(view, copy) || isGlobalData(view, copy);
  };
}

function summarize(view: ReadView, copies: readonly CopyRecord[]): string {
  const describe = ({ record, onNodes }: CurrentCopy): string =>
    `${record.dataId}/${record.generation}/${onNodes.length > 0}`;
  return findCurrent(view, copies).flatMap(withRivals).map(describe).sort().join();
}
