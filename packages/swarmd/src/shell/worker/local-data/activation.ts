// Replaces the data of a volume or a path with a staging volume's, and keeps the previous data in a new volume. The staging
// volume records each step, so a repeated request continues an interrupted one, and changes nothing after a complete one.
import { dirname, join } from "node:path";
import { readRequestName } from "@swarmkit/spec/directories";
import { isSuperseded, toKeptName } from "@swarmkit/spec/local-data";
import type { Displacement } from "@swarmkit/spec/local-data-operations";
import type { CopyMarker } from "@swarmkit/spec/records";
import { toImported } from "../../../core/local-data/markers.ts";
import type { VolumeResult } from "../../../core/local-data/volume-request.ts";
import { inspectPath, locatePath, planFill } from "./host-paths.ts";
import type { VolumeRequest } from "./local-volumes.ts";
import {
  hasFiles,
  markerPath,
  readMarker,
  readStep,
  stepPath,
  writeMarker,
} from "./marker-file.ts";
import { findEarlierReason } from "./old-copies.ts";
import { VolumeError } from "./volume-error.ts";

/** An import has no marker. That of a move is blank if the leader keeps no index. */
type Activation = Pick<VolumeRequest<"activate">, "volumes" | "name" | "query" | "signal">;

interface Swap extends Activation {
  /** The staging volume's directory. */
  readonly staged: string;
  readonly keptName: string;
  /** Whether an earlier request has filled the kept volume. */
  readonly wasKept: boolean;
}

/** Both can be repeated after an interruption. */
interface Steps {
  /** The kept volume gets all of the files at once. Returns false if there are none. */
  keep(): Promise<boolean>;
  fill(): Promise<void>;
}

export function activate(request: Activation): Promise<VolumeResult<"activate">> {
  const { volumes, name, query, signal } = request;
  const path = readRequestName(name);
  const keptName = toKeptName(path ?? name, query.staging);
  return volumes.lockStaging(query.staging, async () => {
    const staged = await volumes.findStaging(query.staging, signal);
    if (staged === undefined && !(await hasArrived(request)))
      throw new VolumeError(404, `staging volume ${query.staging} does not exist`);
    let isKept = await volumes.hasData(keptName, signal);
    if (staged !== undefined && (await readStep(volumes.disk, staged)) !== "done") {
      const swap = { ...request, staged, keptName, wasKept: isKept };
      isKept = await (path === undefined ? swapVolume(swap) : swapPath(swap, path));
    }
    // The data is in place, so nothing below may fail the request.
    if (isKept) await keepPrevious(request, keptName);
    if (path === undefined) await finishVolume(request, staged);
    volumes.reports.changed();
    return { keptAs: isKept ? keptName : undefined };
  });
}

/** The leader of an earlier release gives no reason for a restore. */
function findCause(query: Activation["query"]): Pick<Displacement, "reason" | "operationId"> {
  const { marker, operationId, reason = "replaced" } = query;
  if (marker === undefined) return { reason: "import" };
  return marker.state === "incoming" ? { reason: "move" } : { reason, operationId };
}

/** Whether the volume's marker proves the swap. A path has no marker. */
async function hasArrived({ volumes, name, query, signal }: Activation): Promise<boolean> {
  const { dataId, generation, moveId, state } = (await volumes.markers.find(name, signal)).marker;
  const { marker } = query;
  if (!marker?.dataId || marker.dataId !== dataId) return false;
  if (marker.generation !== generation || marker.moveId !== moveId) return false;
  // An incoming marker is written before its data arrives.
  return state !== "incoming" || (await volumes.hasData(name, signal));
}

/** Returns whether the kept volume has files. */
async function perform(swap: Swap, { keep, fill }: Steps): Promise<boolean> {
  const { volumes, name, staged, keptName, wasKept, signal } = swap;
  const { disk } = volumes;
  await volumes.checkUnused(name, "any", signal);
  const step = await readStep(disk, staged);
  if (step === undefined) {
    if (wasKept) throw new VolumeError(409, `volume ${keptName} already exists`);
    await disk.writeFile(stepPath(staged, "begun"), "");
  }
  const isKept = step === "kept" ? wasKept : await keep();
  // A rename needs no free space.
  if (step !== "kept") await disk.rename(stepPath(staged, "begun"), stepPath(staged, "kept"));
  await fill();
  await disk.rename(stepPath(staged, "kept"), stepPath(staged, "done"));
  return isKept;
}

/** No task starts meanwhile. Renaming replaces an empty directory atomically. */
function swapVolume(swap: Swap): Promise<boolean> {
  const { volumes, name, query, staged, keptName, wasKept, signal } = swap;
  const { disk } = volumes;
  return volumes.markers.exclusively(async () => {
    await volumes.checkImport(query.staging);
    const directory = await volumes.provide(name, signal);
    const old = await readMarker(disk, directory);
    const marker: CopyMarker = query.marker ?? toImported(old, disk.randomHex(12), disk.now());
    const keep = async (): Promise<boolean> => {
      volumes.markers.cancelFreeze(name);
      if (await hasFiles(disk, directory)) {
        if (wasKept) throw new VolumeError(409, `volume ${name} was used during its replacement`);
      } else if (!wasKept) return false;
      const earlier = findEarlierReason(old);
      const cause = earlier ? { reason: earlier } : findCause(query);
      const kept = await volumes.provideOldCopy(keptName, { copyOf: name, ...cause });
      if (!wasKept) await disk.rename(directory, kept);
      // The marker's modification time tells whether the copy has been written to since.
      if (isSuperseded(old)) await disk.rename(markerPath(directory), markerPath(kept));
      return true;
    };
    const fill = async (): Promise<void> => {
      // A crash must not leave an empty volume that counts as current, nor a move's copy that does.
      if (marker.state === "incoming") await writeMarker(disk, directory, marker);
      else await disk.removeFileIfAny(markerPath(directory));
      if ((await inspectPath(disk, staged)).pathType !== "missing")
        await disk.rename(staged, directory);
      if (marker.state === "incoming" || marker.dataId === "") return;
      // Without a marker, imported data is still found as that of a volume that no task has used.
      await writeMarker(disk, directory, marker).catch((error: unknown) => {
        if (query.marker !== undefined) throw error;
      });
    };
    return await perform(swap, { keep, fill });
  });
}

/** Makes the previous data as safe from a prune as it was before. No prune takes the files of a path. */
async function keepPrevious(
  { volumes: { keeper }, name }: Activation,
  keptAs: string,
): Promise<void> {
  if (readRequestName(name) === undefined) await keeper?.inherit(name, keptAs);
  else await keeper?.update([keptAs], []);
  await keeper?.unguard(keptAs);
}

/** The marker proves the swap from now on, so the staging volume can go. */
async function finishVolume(
  { volumes, query }: Activation,
  staged: string | undefined,
): Promise<void> {
  if (staged === undefined) return;
  await volumes.disk.makeDirectory(staged).catch(() => undefined);
  await volumes.discard(query.staging);
}

/** Only the staging volume can prove this swap, so it stays until the leader removes it. */
async function swapPath(swap: Swap, path: string): Promise<boolean> {
  const { volumes, staged, keptName, wasKept, signal } = swap;
  const { disk } = volumes;
  const real = await volumes.resolvePath(path, signal);
  const keep = async (): Promise<boolean> => {
    if (wasKept || !(await inspectPath(disk, real)).hasFiles) return wasKept;
    const old = await locatePath(disk, real);
    // A leader that has failed during its check of the disk has left its witness file.
    if (old.file === undefined) await disk.setWitness(old.directory, "", signal);
    const partial = join(dirname(staged), "previous");
    await disk.makeDirectory(partial);
    await disk.copy(old, { ...old, directory: partial }, signal);
    const origin = { copyOf: path, ...findCause(swap.query) };
    await disk.rename(partial, await volumes.provideOldCopy(keptName, origin));
    return true;
  };
  return await perform(swap, { keep, fill: await planFill(disk, real, staged, signal) });
}
