// The store's part in each step of a restore. The shell moves the data in between.

import type { Service, Task } from "@swarmkit/proto/types";
import {
  describeDumpRestore,
  newRestore,
  type RestoreRecord,
  restoreRecords,
} from "@swarmkit/spec/backups";
import {
  type Copy,
  copyOn,
  findCurrent,
  findDirectory,
  findMount,
  isProjectPath,
  keyOfSlot,
  type Location,
  listCopies,
  locateDirectories,
  locateVolume,
  locateVolumes,
  sharersOf,
  toData,
} from "@swarmkit/spec/data-model";
import { isOnOwnDisk } from "@swarmkit/spec/directories";
import { isNodeLost } from "@swarmkit/spec/fitness";
import { findVersionFor } from "@swarmkit/spec/in-force";
import {
  chooseCopy,
  isOnNode,
  isPerNodeWriter,
  listVolumeMounts,
  slotOfService,
  withRivals,
} from "@swarmkit/spec/local-data";
import { formatShellLine } from "@swarmkit/spec/parse";
import { isPod } from "@swarmkit/spec/pods";
import type { CopyRecord } from "@swarmkit/spec/records";
import type { IdSource } from "../lib/ids.ts";
import { type Outcome, succeed } from "../lib/outcome.ts";
import type { Millis } from "../lib/time.ts";
import { hold, nothingHeld } from "../local-data/restore-holds.ts";
import { putCopy } from "../local-data/volume-copies.ts";
import { changeDirectories, recordDirectories } from "../records/directories.ts";
import { changeRecord, findRecord, listRecords } from "../records/records.ts";
import { toLoaderSpec } from "../records/run-spec.ts";
import { createJob } from "../records/runs.ts";
import { recordDataNode } from "../records/slot-data.ts";
import { mayRun } from "../records/task-liveness.ts";
import type { ReadView, WriteTransaction } from "../store/types.ts";
import { isWrittenByMain, obstacle } from "./backup-plan.ts";
import { acceptData } from "./backup-status.ts";
import { findLineage } from "./lineage.ts";
import { checkStranded, type RestorePlan, type SlotTarget } from "./restore-plan.ts";
import { withVolumes } from "./restore-requests.ts";
import { isPath } from "./saved-paths.ts";
import { listStranded } from "./stranded-services.ts";

export interface Loader {
  readonly id: string;
  /** The names of the staging volumes, by the volumes that they stand for. */
  readonly staged: ReadonlyMap<string, string>;
  readonly now: Millis;
}

/** Runs the service's own program on the staging volumes. */
export function startLoader(
  tx: WriteTransaction,
  service: Service,
  target: SlotTarget,
  { id, staged, now }: Loader,
): void {
  const version = findVersionFor(tx, service, { slot: target.slot, nodeId: "" });
  const loaded = target.volumes.filter(({ source }) => isWrittenByMain(version, source));
  const rename = (source: string): string =>
    staged.get(loaded.find((volume) => volume.source === source)?.name ?? "") ?? source;
  const owner = { ...version, spec: withVolumes(version.spec, rename) };
  const { name } = service.spec.annotations;
  createJob(tx, id, toLoaderSpec(owner, `${name.slice(0, 29)}-restore-${id}`, target), now);
  changeRecord(tx, restoreRecords, name, { loaderId: id });
}

export function removeLoader(tx: WriteTransaction, key: string): void {
  const { loaderId = "" } = findRecord(tx, restoreRecords, key) ?? {};
  if (tx.get("service", loaderId) !== undefined) tx.remove("service", loaderId);
  changeRecord(tx, restoreRecords, key, { loaderId: "" });
}

/** Returns the end of the error for a loader that has not started. */
export function adviseOnLoader(task: Task | undefined): string {
  if (task === undefined || !isPod(task.spec)) return "";
  return "; its pre_start steps run without the service's networks, so deploy it without a step that needs them, and restore again";
}

export function findLoaderTask(view: ReadView, serviceId: string): Task | undefined {
  return view.find("task", { by: "service", serviceId })[0];
}

/**
 * A dump says nothing about the volumes that its restore command has not changed, so they keep their data if they have any
 * on the node. `written` are the names of the others. The program may also write to one that has nothing to do with the dump,
 * so the user must choose if there are several.
 */
export function selectLoaded(
  view: ReadView,
  service: Service,
  target: SlotTarget,
  written: readonly string[],
): Outcome<SlotTarget> {
  if (written.length === 0) return obstacle("the restore command has not changed any volume");
  const restore = findRecord(view, restoreRecords, service.spec.annotations.name) ?? newRestore;
  const chosen = restore.chosenVolumes;
  const changed = target.volumes.filter(({ name, source }) =>
    chosen.length > 0 ? chosen.includes(source) : written.includes(name),
  );
  const located = locateVolumes(view, slotOfService(service, target.slot)).filter(
    ({ mount, node }) =>
      !isNodeLost(node) && target.volumes.some(({ name }) => name === mount.name),
  );
  const kept = located.filter(({ mount }) => !changed.some(({ name }) => name === mount.name));
  const request = { view, service, restore };
  const replacesData =
    kept.length < located.length ||
    (changed.some(isPath) && !restore.isRecovery) ||
    checkStranded(request, target.slot, changed) !== undefined;
  if (chosen.length === 0 && changed.length > 1 && replacesData) {
    const what = `the load has changed the volumes ${changed.map(({ source }) => source).join(", ")}`;
    return obstacle(`${what}; add --volume for each one that the backup should replace`);
  }
  const distant = kept.find(({ node }) => node?.id !== target.nodeId);
  if (distant !== undefined) {
    const what = `volume ${distant.mount.name} is not in the backup, and is on ${distant.current.record.hostname}`;
    return obstacle(`${what}; omit --node, or run 'swarmctl service move' first`);
  }
  const volumes = target.volumes
    .filter(({ name }) => !kept.some(({ mount }) => mount.name === name))
    .filter((volume) => !isPath(volume) || changed.includes(volume))
    .map((volume) => ({ ...volume, isUnfilled: !changed.includes(volume) }));
  const unfilled = volumes.filter(({ isUnfilled }) => isUnfilled);
  return checkStranded(request, target.slot, unfilled) ?? succeed({ ...target, volumes });
}

/** Returns who else is affected by the restore, and the nodes on which replaced data stays. */
export function describeReplacement(
  view: ReadView,
  service: Service,
  plan: RestorePlan,
): readonly string[] {
  const isSpared = ({ id: serviceId }: Service, name: string): boolean =>
    view
      .find("task", { by: "service", serviceId })
      .some((task) => mayRun(view, task) && findMount(task, name));
  const notes = plan.slots.flatMap(({ slot, nodeId, volumes }) =>
    locateReplaced(view, service, slot)
      .filter(({ mount }) => volumes.some(({ name }) => name === mount.name))
      .flatMap(({ mount: { name }, current }) => [
        ...sharersOf(view, name)
          .filter((sharer) => sharer.service.id !== service.id && !isSpared(sharer.service, name))
          .map((sharer) => `${sharer.service.spec.annotations.name} also uses volume ${name}`),
        ...(isOnNode(current, nodeId) || current.onNodes.length === 0
          ? []
          : [`the previous data of volume ${name} stays on ${current.record.hostname}`]),
        ...(volumes.some((it) => it.name === name && it.isUnfilled)
          ? [describeEmptied(name, current.record.hostname)]
          : []),
      ]),
  );
  const dumps = plan.slots.flatMap(({ load }) => (load ? describeDumpRestore(load.dump.path) : []));
  const left = plan.slots.flatMap((target) => describeLeftDirectories(view, service, target));
  const stranded = plan.slots.flatMap(({ nodeId, slot }) => {
    const target = view.get("node", nodeId);
    return target ? listStranded(view, service, slot, target).map((it) => it.message) : [];
  });
  return [...new Set([...dumps, ...notes, ...left, ...stranded])];
}

function describeLeftDirectories(
  view: ReadView,
  service: Service,
  { hostname, sharedPaths, slot, volumes }: SlotTarget,
): readonly string[] {
  const home = locateDirectories(view, slotOfService(service, slot))?.hostname ?? hostname;
  if (home === hostname || !(sharedPaths.length > 0 || volumes.some(isPath))) return [];
  return [
    `${keyOfSlot(service, slot)} moves to ${hostname}, and its directories on ${home} keep their previous files unless the two hosts share them`,
  ];
}

/** Returns the current copies on other nodes, which the restore gives up without replacing their files. */
export function listAbandoned(
  view: ReadView,
  service: Service,
  plan: RestorePlan,
): readonly CopyRecord[] {
  return plan.slots.flatMap(({ slot, nodeId, volumes }) =>
    locateReplaced(view, service, slot)
      .flatMap(({ current }) => current.onNodes)
      .filter((copy) => copy.nodeId !== nodeId && volumes.some(({ name }) => name === copy.name)),
  );
}

function describeEmptied(name: string, host: string): string {
  const save = `'swarmctl volume export ${name} --node ${formatShellLine([host])} --output FILE'`;
  const load = `'swarmctl volume import ${name} FILE --replace'`;
  return `volume ${name} starts empty; to get its data back when ${host} returns, run ${save}, stop the volume's users, and run ${load}`;
}

/** Returns the paths in which a drill must not replace any files, because its host may have mounted production's share. */
export function listGuardedPaths(
  view: ReadView,
  service: Service,
  { nodeId, slot, volumes }: SlotTarget,
): readonly string[] {
  const restores = listRecords(view, restoreRecords);
  if (!findLineage(view).isDrill || restores.get(service.spec.annotations.name)?.isForced)
    return [];
  const loaded = [...restores.values()].flatMap((it) => it.loadedVolumes);
  const user = slotOfService(service, slot);
  return volumes
    .filter(isPath)
    .map(({ name }) => name)
    .filter((path) => !loaded.includes(`${path}/${nodeId}`))
    .filter(
      (path) => !(isProjectPath(view, user, path) && isOnOwnDisk(findDirectory(view, user, path))),
    );
}

/** Makes the swarm stop the users of the copies. */
export function holdVolumes(
  tx: WriteTransaction,
  service: Service,
  targets: readonly Copy[],
): void {
  const key = service.spec.annotations.name;
  const held = hold(tx, service, findRecord(tx, restoreRecords, key) ?? nothingHeld, targets);
  changeRecord(tx, restoreRecords, key, { ...held, phase: "replacing", error: "" });
}

const restoreUser = "backup restore";
/** Marks a restored copy until the data that it replaces on another node has been given up. */
const unfinishedUser = "unfinished backup restore";

/** An interrupted restore may have left a copy, which must not hide the data that it was meant to replace. */
function locateReplaced(view: ReadView, service: Service, slot: number): readonly Location[] {
  const user = slotOfService(service, slot);
  const isEarlier = ({ replaces, usedBy, writer }: CopyRecord): boolean =>
    writer !== keyOfSlot(service, slot) || usedBy !== unfinishedUser || replaces !== "";
  return listVolumeMounts(user).flatMap(
    (mount) =>
      locateVolume(view, user, mount, listCopies(view, mount.name).filter(isEarlier)) ?? [],
  );
}

export interface RestoredCopy extends CopyRecord {
  /** The value of `replaces` once the restore of the slot has been recorded. */
  readonly givenUpIds: string;
}

/**
 * Returns the markers of the restored volumes. Only `recordRestored` gives up data that is current on another node: if the
 * target goes down and the user cancels, the service continues with that data, which the target must not discard later.
 */
export function planMarkers(
  view: ReadView,
  service: Service,
  plan: RestorePlan,
  ids: IdSource,
): ReadonlyMap<SlotTarget, readonly RestoredCopy[]> {
  const planSlot = ({ slot, nodeId, hostname, volumes }: SlotTarget): readonly RestoredCopy[] => {
    const version = findVersionFor(view, service, { slot, nodeId: "" });
    const user = slotOfService(version, slot);
    const replaced = locateReplaced(view, version, slot);
    return volumes.map(({ name }) => {
      const mount = findMount(user, name);
      const copies = listCopies(view, name);
      const writer = keyOfSlot(service, slot);
      const { current, alternatives = [] } = replaced.find((it) => it.mount.name === name) ?? {};
      const own = findCurrent(view, copies).filter(({ record }) => record.writer === writer);
      const givenUp = [current ?? [], alternatives, own].flat().flatMap(withRivals);
      const choice = {
        place: { name, nodeId, hostname },
        kept: undefined,
        givenUp,
        freshId: ids(),
      };
      const copy = chooseCopy(copies, choice);
      const replaces = current !== undefined && isOnNode(current, nodeId) ? copy.replaces : "";
      return {
        ...copy,
        replaces,
        givenUpIds: copy.replaces,
        isPerNode: mount !== undefined && isPerNodeWriter(version.spec, mount),
        writer,
        serviceId: service.id,
        usedBy: replaces === copy.replaces ? restoreUser : unfinishedUser,
      };
    });
  };
  return new Map(plan.slots.map((target) => [target, planSlot(target)]));
}

/** Records a slot's new data. The node may have reported it already. */
export function recordRestored(
  tx: WriteTransaction,
  service: Service,
  { slot, nodeId, sharedPaths, volumes }: SlotTarget,
  copies: readonly RestoredCopy[],
): void {
  for (const { givenUpIds: replaces, ...copy } of copies.filter((it) => !isPath(it))) {
    if (replaces !== copy.replaces)
      putCopy(tx, { ...copy, replaces, generation: copy.generation + 1, usedBy: restoreUser });
    else if (!listCopies(tx, copy.name).some(({ dataId }) => dataId === copy.dataId))
      putCopy(tx, copy);
  }
  recordDataNode(tx, service, slot, nodeId);
  if (sharedPaths.length > 0 || volumes.some(isPath))
    recordDirectories(tx, slotOfService(service, slot), nodeId);
  // The backup may be that of an empty directory.
  for (const { name } of volumes.filter(isPath))
    changeDirectories(tx, copyOn(tx, toData(name), nodeId), { identity: "" });
  const key = service.spec.annotations.name;
  const loaded = new Set(findRecord(tx, restoreRecords, key)?.loadedVolumes ?? []);
  for (const { name, isUnfilled } of volumes) if (!isUnfilled) loaded.add(`${name}/${nodeId}`);
  changeRecord(tx, restoreRecords, key, { loadedVolumes: [...loaded] });
  acceptData(
    tx,
    key,
    copies.map(({ name }) => name),
  );
}

/** After a failure, the volumes stay held unless they still have the service's data. */
export function finishRestore(tx: WriteTransaction, key: string, error: string): void {
  const old = findRecord(tx, restoreRecords, key);
  if (old === undefined) return;
  const released: Partial<RestoreRecord> = { ...nothingHeld, isIncomplete: false };
  const phase = error === "" ? "done" : "failed";
  const staysHeld = error !== "" && old.isIncomplete;
  changeRecord(tx, restoreRecords, key, { phase, error, ...(!staysHeld && released) });
}
