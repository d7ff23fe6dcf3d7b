// Fills a new named volume from the anonymous volume whose path it has taken. The anonymous one keeps its files, for a rollback.

import { dirname, join } from "node:path";
import type { Task } from "@swarmkit/proto/types";
import { copiedPrefix, takenOverBy } from "@swarmkit/spec/kept-mounts";
import { readLabel, taskMarkers } from "@swarmkit/spec/labels";
import { slotKey } from "@swarmkit/spec/local-data";
import { wireTexts } from "@swarmkit/spec/text";
import { messageOf } from "../../base/message-of.ts";
import { ExecutorError } from "../executor/port.ts";
import type { DataPlace, Disk } from "./disk.ts";
import type { LocalVolumes } from "./local-volumes.ts";
import { hasFiles } from "./marker-file.ts";
import { VolumeError } from "./volume-error.ts";
import { isTrackedVolume } from "./volume-markers.ts";

/** `task` has no templates. Throws an `ExecutorError` if it must not start. */
export async function takeOverVolumes(
  volumes: LocalVolumes,
  task: Task,
  signal: AbortSignal,
): Promise<void> {
  for (const mount of task.spec.container?.mounts ?? []) {
    const from = takenOverBy(mount);
    // A restore's loader mounts a staging volume, which must stay empty.
    if (from === undefined || !isTrackedVolume(mount.source)) continue;
    if (await hasFilesFor(volumes, from, task, signal))
      await takeOver(volumes, { from, to: mount.source, task }, signal);
  }
}

/** The files are given away once, and only to the slot that has written them. */
async function hasFilesFor(
  { markers }: LocalVolumes,
  name: string,
  { annotations, jobIteration, serviceAnnotations, slot }: Task,
  signal: AbortSignal,
): Promise<boolean> {
  const { state, usedBy, writer } = (await markers.find(name, signal)).marker;
  const isOwn = ["", slotKey(serviceAnnotations.name, slot)].includes(writer);
  // A move releases its task when the copy is complete, which the marker learns only afterward.
  const isMoved = readLabel(annotations.labels, taskMarkers.awaitsVolumes) !== undefined;
  const isComplete = state === "current" || (state === "incoming" && isMoved);
  return isComplete && !usedBy.startsWith(copiedPrefix) && (isOwn || !!jobIteration);
}

async function takeOver(
  volumes: LocalVolumes,
  { from, task, to }: { readonly from: string; readonly to: string; readonly task: Task },
  signal: AbortSignal,
): Promise<void> {
  const what = `volume ${to} cannot get the files of the anonymous volume ${from}`;
  const { directory, marker } = await volumes.markers.find(to, signal);
  const { generation, state, writer } = marker;
  if (writer !== "" && writer !== slotKey(task.serviceAnnotations.name, task.slot)) {
    const remedy = "roll the service back, and then mount a volume that nothing else uses";
    throw new ExecutorError("rejected", `${what}, because ${writer} has written to it; ${remedy}`);
  }
  for (const name of [from, to])
    await volumes.checkUnused(name, "write", signal).catch((error: unknown) => {
      throw new ExecutorError("unavailable", `${what} yet: ${messageOf(error)}`);
    });
  // The task's container holds the volume too, but a prune can take both before the leader has learned of the files.
  await volumes.keeper?.update([to], []);
  // Files without a marker may be those of an interrupted attempt's image. Any others come from an import or a restore.
  const isUnmarked = state === "current" && generation === 0;
  if (isUnmarked) await volumes.markers.setAside(to, directory);
  // A reader that was added later can start first, which marks the volume as this slot's but gives it no files.
  const isOnlyRead =
    state === "current" &&
    writer !== "" &&
    marker.usedBy !== writer &&
    !(await hasFiles(volumes.disk, directory));
  if (state === "blank" || isUnmarked || isOnlyRead)
    await copyIfRoom(volumes, await volumes.locate(from, signal), to, signal).catch(
      (error: unknown) => {
        const why = wireTexts.takeoverFailed.format(from, messageOf(error));
        throw new ExecutorError("rejected", `volume ${to} ${why}`, { cause: error });
      },
    );
  await volumes.markers.change(from, signal, (it) => ({
    ...it,
    state: "current",
    usedBy: copiedPrefix + to,
  }));
}

/** A copy that cannot fit would fill the disk under the node's other tasks before it fails. */
async function copyIfRoom(
  volumes: LocalVolumes,
  directory: string,
  to: string,
  signal: AbortSignal,
): Promise<void> {
  const bytes = await volumes.disk.measureUsage({ directory }, signal);
  const { bavail, blocks, bsize } = await volumes.disk.statfs(await volumes.locate(to, signal));
  if (blocks > 0 && bytes > bavail * bsize) {
    const sizes = `${Math.ceil(bytes / 2 ** 20)} MiB, with ${Math.floor((bavail * bsize) / 2 ** 20)} MiB free`;
    throw new VolumeError(507, `the disk has too little room for a copy (${sizes}); free some`);
  }
  await copyFiles(volumes, { directory }, to, signal);
}

export async function copyFiles(
  volumes: LocalVolumes,
  from: DataPlace,
  to: string,
  signal: AbortSignal,
): Promise<void> {
  const { disk } = volumes;
  await volumes.withStaging(to, async (staging) => {
    const directory = await volumes.locateStaging(staging, signal);
    await disk.copy(from, { directory }, signal);
    await disk.sync(directory, signal);
    await volumes.markers.exclusively(async () =>
      replaceFiles(disk, await volumes.locate(to, signal), directory),
    );
    await volumes.discard(staging);
  });
}

/** Gives a volume the directory of a temporary one, with which its present files will be removed. */
export async function replaceFiles(
  disk: Disk,
  directory: string,
  temporary: string,
): Promise<void> {
  await disk.rename(directory, join(dirname(temporary), `replaced-${disk.randomHex(4)}`));
  await disk.rename(temporary, directory);
  await disk.makeDirectory(temporary);
}
