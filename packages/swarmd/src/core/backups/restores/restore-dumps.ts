// Loads a dump with the service's own program, and decides which copies that replaces.

import type { BackupFile, Service, Task } from "@swarmkit/proto/types";
import { presetOfDump, restoreRecords, toContainerPath } from "@swarmkit/spec/backups";
import { type Binding, protectsData } from "@swarmkit/spec/data-model";
import { isNodeLost } from "@swarmkit/spec/fitness";
import { findVersionFor } from "@swarmkit/spec/in-force";
import { slotOfService, toVolumeMount } from "@swarmkit/spec/local-data";
import { isPod } from "@swarmkit/spec/pods";
import { findRecord } from "@swarmkit/spec/swarm-state";
import { type Outcome, type Refusal, succeed } from "../../lib/outcome.ts";
import type { Millis } from "../../lib/time.ts";
import { changeRecord } from "../../records/records.ts";
import { toLoaderSpec } from "../../releases/run-spec.ts";
import { createJob } from "../../releases/runs.ts";
import type { ReadView, WriteTransaction } from "../../store/types.ts";
import { obstacle } from "../backup-plan.ts";
import { isWrittenByMain, listPossibleData, listServerData } from "../dump-mounts.ts";
import { listReplaceable, listSavedData } from "../saved-data.ts";
import { acceptsGaps, hasSubpaths, listFiles, withVolumes } from "./restore-requests.ts";
import type { Fill, Load, RestoreRequest, StagedFill, StandIn, Wanted } from "./restore-types.ts";

export interface Loader {
  readonly id: string;
  readonly staged: readonly StagedFill[];
  readonly now: Millis;
}

/** Adds the mounts that start empty, and the volumes that nothing fills, to those that get the `archives`. */
export function matchDump(
  request: RestoreRequest,
  { path, slot }: Pick<BackupFile, "path" | "slot">,
  archives: readonly Wanted[],
): Outcome<readonly Wanted[]> {
  const { view, service, restore } = request;
  const version = findVersionFor(view, service, { slot, nodeId: "" });
  const archiveOf = ({ name }: Binding): BackupFile | undefined =>
    archives.find((it) => it.name === name)?.archive;
  const emptied = listEmptied(request, slot, presetOfDump(path) !== undefined, archiveOf);
  const saved = listSavedData(view, service, slot);
  const ofSidecars = saved.filter(({ source }) => !isWrittenByMain(version, source));
  const skipsDump = emptied.length === 0 && archives.length > 0 && restore.isForced;
  const unloadable = ofSidecars.find(
    (it) => (emptied.length === 0 && !skipsDump) || restore.chosenVolumes.includes(it.source),
  );
  const force = archives.length > 0 ? ", and add --force to restore only the archives" : "";
  if (unloadable !== undefined)
    return obstacle(
      `only a sidecar writes to volume ${unloadable.source}, and a dump is loaded without sidecars; restore a volume of the main container, or load the dump with 'swarmctl task exec'${force}`,
    );
  if (emptied.length === 0 && saved.length + archives.length > 0 && !skipsDump)
    return obstacle(
      `no mount of the service is known to hold the dump's data; mount a named volume at the program's data directory, name the mount with --volume, or load the dump with 'swarmctl task exec'${force}`,
    );
  const isStrict = protectsData(view, service.spec) && !acceptsGaps(restore);
  const fills = listReplaceable(view, service, slot).flatMap((data) => {
    const { kind, name, source } = data;
    const [archive, isEmptied] = [archiveOf(data), emptied.includes(name)];
    const isUnfilled = kind === "volume" && saved.some((it) => it.name === name);
    const isSoleDump = isEmptied && archive === undefined && isStrict;
    return archive || isEmptied || isUnfilled
      ? { kind, name, source, archive, isEmptied, isSoleDump }
      : [];
  });
  const unfilled = ofSidecars.filter((it) => archiveOf(it) === undefined);
  return checkLostVolumes(request, unfilled) ?? succeed(fills);
}

/** A preset writes only to its server's data directory. The user's own command may also fill whatever has no archive. */
function listEmptied(
  { view, service, restore }: RestoreRequest,
  slot: number,
  isPreset: boolean,
  archiveOf: (data: Binding) => BackupFile | undefined,
): readonly string[] {
  const version = findVersionFor(view, service, { slot, nodeId: "" });
  const all = listReplaceable(view, service, slot);
  const namesOf = (data: readonly Binding[]): readonly string[] => data.map(({ name }) => name);
  if (restore.chosenVolumes.length > 0)
    return namesOf(all.filter(({ source }) => restore.chosenVolumes.includes(source)));
  const known = listServerData(version, all);
  if (isPreset && known.length > 0) return namesOf(known);
  const saved = listSavedData(view, service, slot);
  const possible = listPossibleData(version, saved);
  const unarchived = possible.filter((it) => archiveOf(it) === undefined);
  // A backup that could not tell which mount has the dump's data has archived them all, except those added since.
  const isUndecided = known.length === 0 && unarchived.length < possible.length;
  if (!isUndecided && known.length + unarchived.length > 0)
    return namesOf([...known, ...unarchived]);
  if (isPreset || possible.length > 0) return namesOf(possible);
  return namesOf(saved.filter((it) => isWrittenByMain(version, it.source) && !archiveOf(it)));
}

/** A single file stays a read-only mount, unless it has an archive and the engine can mount one file of a volume. */
export function listStandIns(
  { view, service }: RestoreRequest,
  { nodeId, slot }: Pick<Load, "nodeId" | "slot">,
  wanted: readonly Wanted[],
): readonly StandIn[] {
  const version = findVersionFor(view, service, { slot, nodeId: "" });
  return listReplaceable(view, service, slot).flatMap(
    ({ directory, kind, name, source, targets }) => {
      const { archive, isEmptied } = wanted.find((it) => it.name === name) ?? {};
      if (isEmptied || !isWrittenByMain(version, source)) return [];
      if (directory?.isFile && !(archive && hasSubpaths(view.get("node", nodeId)))) return [];
      const mayBeEmpty = kind === "volume" || targets.some((it) => /\blogs?\b/.test(it));
      return { kind, name, source, archive, original: name, mayBeEmpty, users: [] };
    },
  );
}

/** A dump cannot fill these volumes, so those on a lost node would start empty, and their data would be given up. */
function checkLostVolumes(
  { restore }: RestoreRequest,
  unfilled: readonly Binding[],
): Refusal | undefined {
  const lost = unfilled
    .filter(isOnLostNode)
    .map(({ name, place }) => `${name} on ${place?.hostname}`);
  if (lost.length === 0 || acceptsGaps(restore)) return undefined;
  const what = `the backup lacks volume ${lost.join(", ")}, which is unavailable and would start empty`;
  return obstacle(`${what}; bring its node back, or add --force to continue without that data`);
}

function isOnLostNode({ location, node }: Binding): boolean {
  return location !== undefined && isNodeLost(node);
}

/** Runs the service's own program on the staging volumes. */
export function startLoader(
  tx: WriteTransaction,
  service: Service,
  load: Load,
  { id, staged, now }: Loader,
): void {
  const version = findVersionFor(tx, service, { slot: load.slot, nodeId: "" });
  const loaded = staged.filter(({ source }) => isWrittenByMain(version, source));
  // A template and a plain name can mean the same volume.
  const rename = (source: string): string => {
    const name = toVolumeMount(source, true, slotOfService(version, load.slot))?.name;
    return loaded.find((it) => it.source === source || it.name === name)?.staging ?? source;
  };
  const files = listFiles(tx, service, load.slot);
  const owner = { ...version, spec: withVolumes(version.spec, rename, files) };
  const { name } = service.spec.annotations;
  createJob(tx, id, toLoaderSpec(owner, `${name.slice(0, 29)}-restore-${id}`, load), now);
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
 * Drops a dump that has no copy of its own to go into, because it would be loaded into nothing, or into another replica's
 * data. `dumped` are the copies that each earlier dump has filled, which shows where the program keeps its data.
 */
export function omitSharedDump(load: Load, dumped: readonly (readonly Fill[])[]): Load {
  const isUsed = ({ users }: Fill): boolean => users.some(({ slot }) => slot === load.slot);
  const isShared = dumped.some((fills) => fills.length > 0 && fills.every(isUsed));
  return !isShared && load.fills.some((it) => it.isEmptied) ? load : { ...load, dump: undefined };
}

export const unchangedError = "the restore command has not changed any volume";

/**
 * A dump says nothing about the data that its restore command has not changed, so that stays if the node has it. The program
 * may also write to a volume that has nothing to do with the dump, so the user must choose if it has changed several.
 */
export function selectLoaded(
  request: RestoreRequest,
  load: Load,
  staged: readonly StagedFill[],
): Outcome<readonly StagedFill[]> {
  const { view, service, restore } = request;
  const loaded = staged.filter((it) => it.isEmptied && !it.archive && !it.isUnfilled);
  if (loaded.length === 0) return obstacle(unchangedError);
  const chosen = restore.chosenVolumes;
  const isFilled = ({ name }: Pick<Fill, "name">): boolean =>
    staged.some((it) => it.name === name && (!it.isUnfilled || chosen.includes(it.source)));
  const all = listReplaceable(view, service, load.slot).filter(({ name }) =>
    staged.some((it) => it.name === name),
  );
  const changed = all.filter(({ name }) => loaded.some((it) => it.name === name));
  const displaced = checkDisplacedArchives(request, load, changed);
  if (displaced !== undefined) return displaced;
  const unchanged = all.filter((it) => !isFilled(it));
  const hasData = (it: Binding): boolean =>
    load.fills.some(({ archive, name }) => archive && name === it.name) ||
    (it.kind === "path"
      ? !restore.isRecovery
      : it.location !== undefined && !(isOnLostNode(it) && acceptsGaps(restore)));
  const isKnown = listServerData(service, changed).length === changed.length;
  if (chosen.length === 0 && changed.length > 1 && !isKnown && changed.some(hasData)) {
    const what = `the load has changed the volumes ${changed.map(({ source }) => source).join(", ")}`;
    return obstacle(`${what}; add --volume for each one that the dump should replace`);
  }
  const staying = unchanged.filter(
    (it) => it.kind === "path" || (it.location && !isOnLostNode(it)),
  );
  const distant = staying.find(({ location, node }) => location && node?.id !== load.nodeId);
  if (distant !== undefined) {
    const what = `volume ${distant.name} is not in the backup, and is on ${distant.place?.hostname}`;
    return obstacle(`${what}; omit --node, or run 'swarmctl service move' first`);
  }
  const replaced = staged
    .filter(({ name }) => !staying.some((it) => it.name === name))
    .map((it) => ({ ...it, isUnfilled: !isFilled(it) }));
  return checkLostVolumes(request, unchanged) ?? succeed(replaced);
}

/** A dump takes the place of an archive because both have the same data. One from another path may have nothing to do with it. */
function checkDisplacedArchives(
  { restore }: RestoreRequest,
  { fills }: Load,
  changed: readonly Binding[],
): Refusal | undefined {
  for (const { name, source, targets } of changed) {
    const savedAt = fills.find((it) => it.name === name)?.archive?.target;
    if (!savedAt || targets.map(toContainerPath).includes(savedAt)) continue;
    if (restore.chosenVolumes.includes(source)) continue;
    return obstacle(
      `the dump would replace the backup's files of volume ${source}, which was mounted at ${savedAt} then; mount it there again, or name it with --volume to restore only the dump into it`,
    );
  }
  return undefined;
}
