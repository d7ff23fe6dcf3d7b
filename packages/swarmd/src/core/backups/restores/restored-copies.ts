// Makes a restored copy the current one: in the marker that its node gets, and then in the leader's records.

import type { Service } from "@swarmkit/proto/types";
import type { RestoreRecord, RestoreStep } from "@swarmkit/spec/backups";
import {
  findCurrent,
  findDirectory,
  findMount,
  keyOfSlot,
  type Location,
  listCopies,
  listGlobalWriters,
  locateVolume,
  userOfSlot,
} from "@swarmkit/spec/data-model";
import { unknownDirectory } from "@swarmkit/spec/directories";
import { findVersionFor } from "@swarmkit/spec/in-force";
import {
  type CurrentCopy,
  chooseCopy,
  isOnNode,
  isPerNodeWriter,
  planCopyRecord,
  slotOfService,
  withRivals,
} from "@swarmkit/spec/local-data";
import { type CopyRecord, toMarker } from "@swarmkit/spec/records";
import type { IdSource } from "../../lib/ids.ts";
import { changeDirectories, recordDirectories } from "../../local-data/directories.ts";
import { putCopy } from "../../local-data/volume-copies.ts";
import { isDrill } from "../../records/drill.ts";
import { recordDataNode } from "../../records/slot-data.ts";
import type { ReadView, WriteTransaction } from "../../store/types.ts";
import type { RestoreRequest } from "./restore-types.ts";

const restoreUser = "backup restore";

/** Marks a restored copy until the data that it replaces on another node has been given up. */
const unfinishedUser = "unfinished backup restore";

/** Returns the volume that the step replaces. A copy that an interrupted attempt has left must not hide it. */
export function locateReplaced(
  view: ReadView,
  service: Service,
  { name, slot }: RestoreStep,
): Location | undefined {
  const user = userOfSlot(view, service, slot);
  const isEarlier = ({ replaces, usedBy, writer }: CopyRecord): boolean =>
    writer !== keyOfSlot(service, slot) || usedBy !== unfinishedUser || replaces !== "";
  const mount = findMount(user, name);
  return mount && locateVolume(view, user, mount, listCopies(view, name).filter(isEarlier));
}

/** Returns the replaced data's copies on the swarm's other nodes. The index also has those of removed nodes. */
export function listRemoteCopies(
  view: ReadView,
  service: Service,
  step: RestoreStep,
): readonly CopyRecord[] {
  const copies = locateReplaced(view, service, step)?.current.onNodes ?? [];
  return copies.filter(({ nodeId }) => nodeId !== step.nodeId && view.get("node", nodeId));
}

/**
 * Makes the steps ready. A marker gives up data that is current on another node only once its slot has been recorded: if the
 * target goes down and the user cancels, the service continues with that data, which the target must not discard later.
 */
export function prepareSteps(
  { view, service, restore }: RestoreRequest,
  ids: IdSource,
): Partial<RestoreRecord> {
  const steps = restore.steps.map((step): RestoreStep => {
    const { name, nodeId, slot } = step;
    const version = findVersionFor(view, service, { slot, nodeId: "" });
    const mount = findMount(slotOfService(version, slot), name);
    const copies = listCopies(view, name);
    // A revert also replaces the data of jobs and global services, whose copies have no writer.
    const writer = service.spec.replicated ? keyOfSlot(service, slot) : "";
    const { current, alternatives = [] } = locateReplaced(view, service, step) ?? {};
    const own = findCurrent(view, copies).filter(
      ({ record }) => writer !== "" && record.writer === writer,
    );
    // The separate copy of another service's replica or global task is not this slot's to give up.
    const isForeign = ({ record }: CurrentCopy): boolean =>
      record.isPerNode &&
      record.nodeId !== nodeId &&
      [view.get("service", record.serviceId), ...listGlobalWriters(view, name, record.nodeId)].some(
        (it) => it !== undefined && it.id !== service.id,
      );
    // A marker outlives its swarm, and the old copy that a drill's host has shares its ID with production's current one.
    const givenUp = (isDrill(view) ? [] : [current ?? [], alternatives, own])
      .flat()
      .flatMap(withRivals)
      .filter((it) => !isForeign(it));
    const copy = chooseCopy(copies, { place: step, kept: undefined, givenUp, freshId: ids() });
    const replaces = current !== undefined && isOnNode(current, nodeId) ? copy.replaces : "";
    const isApart =
      current?.record.isPerNode ||
      restore.steps.some((it) => it.name === name && it.nodeId !== nodeId);
    const marker = toMarker({
      ...copy,
      replaces,
      isPerNode:
        mount !== undefined && isPerNodeWriter(version.spec, mount, isApart ? undefined : view),
      writer,
      serviceId: service.id,
      usedBy: replaces === copy.replaces ? restoreUser : unfinishedUser,
    });
    return { ...step, state: "ready", marker, givenUpIds: copy.replaces };
  });
  return { steps, isIncomplete: true };
}

/** The node may have reported the copy already. */
export function recordCopy(tx: WriteTransaction, service: Service, step: RestoreStep): void {
  const { givenUpIds: replaces, kind, marker, name } = step;
  recordUsers(tx, service, step);
  if (kind === "path") return;
  const copies = listCopies(tx, name);
  const final = { ...marker, replaces, generation: marker.generation + 1, usedBy: restoreUser };
  if (replaces !== marker.replaces) putCopy(tx, planCopyRecord(copies, step, "chosen", final));
  else if (!copies.some(({ dataId }) => dataId === marker.dataId))
    putCopy(tx, planCopyRecord(copies, step, "chosen", marker));
}

export function recordUsers(tx: WriteTransaction, service: Service, step: RestoreStep): void {
  const { kind, name, users } = step;
  for (const { nodeId, slot } of users.filter((it) => it.slot > 0)) {
    recordDataNode(tx, service, slot, nodeId);
    const user = slotOfService(service, slot);
    // A path that the slot has never had may have its files on another node, which the placement must find out.
    const isOwn = (path: string): boolean =>
      path === name || findDirectory(tx, user, path) !== undefined;
    if (kind === "path") recordDirectories(tx, user, nodeId, isOwn);
  }
  if (kind !== "path") return;
  // A restored or surviving directory is the data now, and only its node can tell its identity.
  changeDirectories(tx, step, unknownDirectory);
}
