// Loads a dump with the service's own program, and decides which copies that replaces.

import type { Service, Task } from "@swarmkit/proto/types";
import { restoreRecords } from "@swarmkit/spec/backups";
import type { Binding } from "@swarmkit/spec/data-model";
import { isNodeLost } from "@swarmkit/spec/fitness";
import { findVersionFor } from "@swarmkit/spec/in-force";
import { slotOfService, toVolumeMount } from "@swarmkit/spec/local-data";
import { isPod } from "@swarmkit/spec/pods";
import { findRecord } from "@swarmkit/spec/swarm-state";
import { type Outcome, type Refusal, succeed } from "../lib/outcome.ts";
import type { Millis } from "../lib/time.ts";
import { changeRecord } from "../records/records.ts";
import { toLoaderSpec } from "../records/run-spec.ts";
import { createJob } from "../records/runs.ts";
import type { ReadView, WriteTransaction } from "../store/types.ts";
import { obstacle } from "./backup-plan.ts";
import { acceptsGaps, withVolumes } from "./restore-requests.ts";
import type { Fill, Load, RestoreRequest, StagedFill } from "./restore-types.ts";
import { isWrittenByMain, listSavedData } from "./saved-data.ts";

export interface Loader {
  readonly id: string;
  readonly staged: readonly StagedFill[];
  readonly now: Millis;
}

/** Returns the volumes in which a dump is loaded. The program may need the files in its other directories to start. */
export function matchDump(
  request: RestoreRequest,
  slot: number,
): Outcome<readonly Omit<Fill, "users">[]> {
  const { view, service, restore } = request;
  const saved = listSavedData(view, service, slot);
  const version = findVersionFor(view, service, { slot, nodeId: "" });
  const others = saved.filter(({ source }) => !isWrittenByMain(version, source));
  const chosen = restore.chosenVolumes;
  const unloadable = others.find(
    (it) => others.length === saved.length || chosen.includes(it.source),
  );
  if (unloadable !== undefined)
    return obstacle(
      `only a sidecar writes to volume ${unloadable.source}, and a dump is loaded without sidecars; restore a volume of the main container, or load the dump with 'swarmctl task exec'`,
    );
  const emptied = saved
    .filter(
      ({ kind, source }) => kind === "volume" || chosen.length === 0 || chosen.includes(source),
    )
    .map(({ kind, name, source }) => ({ kind, name, source, archive: undefined }));
  return checkLostVolumes(request, others) ?? succeed(emptied);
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
  const owner = { ...version, spec: withVolumes(version.spec, rename) };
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
 * A dump says nothing about the data that its restore command has not changed, so that stays if the node has it. The program
 * may also write to a volume that has nothing to do with the dump, so the user must choose if it has changed several.
 */
export function selectLoaded(
  request: RestoreRequest,
  load: Load,
  staged: readonly StagedFill[],
): Outcome<readonly StagedFill[]> {
  const { view, service, restore } = request;
  if (staged.every((it) => it.isUnfilled))
    return obstacle("the restore command has not changed any volume");
  const chosen = restore.chosenVolumes;
  const isChanged = ({ source }: Pick<Fill, "source">): boolean =>
    chosen.length > 0
      ? chosen.includes(source)
      : staged.some((it) => it.source === source && !it.isUnfilled);
  const saved = listSavedData(view, service, load.slot).filter(({ name }) =>
    staged.some((it) => it.name === name),
  );
  const [changed, unchanged] = [saved.filter(isChanged), saved.filter((it) => !isChanged(it))];
  const hasData = (it: Binding): boolean =>
    it.kind === "path"
      ? !restore.isRecovery
      : it.location !== undefined && !(isOnLostNode(it) && acceptsGaps(restore));
  if (chosen.length === 0 && changed.length > 1 && changed.some(hasData)) {
    const what = `the load has changed the volumes ${changed.map(({ source }) => source).join(", ")}`;
    return obstacle(`${what}; add --volume for each one that the backup should replace`);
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
    .map((it) => ({ ...it, isUnfilled: !isChanged(it) }));
  return checkLostVolumes(request, unchanged) ?? succeed(replaced);
}
