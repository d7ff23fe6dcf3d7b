// Recognizes data that must not be saved, because it would become the latest backup and push a good one out. Each check
// returns the error.

import type { BackupEntry } from "@swarmkit/proto/types";
import { taskName } from "@swarmkit/spec";
import { backupMayShrinkPolicy, findPresetWarning, presetOfDump } from "@swarmkit/spec/backups";
import { sharersOf } from "@swarmkit/spec/data-model";
import { nameSome } from "@swarmkit/spec/parse";
import { splitMark } from "@swarmkit/spec/pods";
import type { ReadView } from "../store/types.ts";
import type { FileHead } from "./catalog.ts";

/** The identity of each volume's data, by `VOLUME/SLOT`. */
export type DataIds = Readonly<Record<string, string>>;

/** A file that has shrunk by more than this factor has probably lost its data. */
export const shrinkFactorMax = 10;

/** `sizes` are those of the previous backup. `errorOutput` is undefined unless the file is a dump. */
export function checkSize(
  service: string,
  { path, bytes }: { readonly path: string; readonly bytes: number },
  sizes: Readonly<Record<string, number>>,
  errorOutput?: string,
): string | undefined {
  const quoted = errorOutput ? ` (error output: ${errorOutput})` : "";
  if (bytes === 0 && errorOutput !== undefined)
    return `the backup command has written no output${quoted}`;
  // A change between a preset and a command renames the dump, and is when a command is most likely wrong.
  const stemOf = (name: string): string => name.replace(/\.(dump|\w+\.sql)$/, "");
  const [, previous = 0] = Object.entries(sizes).find(([it]) => stemOf(it) === stemOf(path)) ?? [];
  if (bytes * shrinkFactorMax >= previous) return undefined;
  const what = bytes === 0 ? "has become empty" : `has shrunk from ${previous} to ${bytes} bytes`;
  const optOut = `if it shrinks routinely, as a queue does, run 'swarmctl service update ${service} --backup-may-shrink', or in a stack add ${backupMayShrinkPolicy.label}: "true" to deploy.labels`;
  const advice =
    errorOutput === undefined || presetOfDump(path) !== undefined
      ? adviseOnLoss(service)
      : `the backup command may have failed, which a pipe can hide, so check and correct it first; only if its output is complete, run 'swarmctl backup run --force ${service}', and if data is lost, 'swarmctl backup restore ${service}'`;
  return `${path.slice(1)} ${what}, so it was not saved${quoted}; ${advice}; ${optOut}`;
}

/** Scaling down is no loss, as long as some of the data remains. */
export function checkDataIds(
  service: string,
  previous: DataIds,
  current: DataIds,
  slots: readonly number[],
): string | undefined {
  const keys = Object.keys(previous);
  const isKept = (key: string): boolean =>
    Object.entries(current).some(
      ([other, id]) => id === previous[key] && volumeOf(other) === volumeOf(key),
    );
  const lost = keys.filter((key) => !isKept(key)).map((key) => key.split("/"));
  const [volume] =
    lost.find(([, slot]) => lost.length === keys.length || slots.includes(Number(slot))) ?? [];
  if (volume === undefined) return undefined;
  const [successor] = Object.keys(current)
    .map(volumeOf)
    .filter((name) => !keys.map(volumeOf).includes(name));
  if (successor !== undefined && !Object.keys(current).map(volumeOf).includes(volume))
    return `the last backup is of volume ${volume}, and the service now mounts ${successor} instead, so nothing was saved; if ${successor} has the right data, run 'swarmctl backup run --force ${service}'; only to replace that data with the backup of ${volume}, run 'swarmctl backup restore ${service}'`;
  const what = `volume ${volume} was created again, unmounted or exchanged for another copy since the last backup`;
  return `${what}, so nothing was saved; look for its data with 'swarmctl volume ls --local'; ${adviseOnLoss(service)}`;
}

/** Returns the volumes that only other services write to now. They are no loss, unless a new volume may have taken their place. */
export function listHandedOver(
  view: ReadView,
  previous: DataIds,
  current: DataIds,
): readonly string[] {
  const before = Object.keys(previous).map(volumeOf);
  const now = Object.keys(current).map(volumeOf);
  if (now.some((name) => !before.includes(name))) return [];
  return before.filter(
    (name) => !now.includes(name) && sharersOf(view, name).some(({ mount }) => mount.isWritable),
  );
}

export function omitVolumes(ids: DataIds, names: readonly string[]): DataIds {
  return Object.fromEntries(Object.entries(ids).filter(([key]) => !names.includes(volumeOf(key))));
}

export function volumeOf(key: string): string {
  return key.slice(0, key.lastIndexOf("/"));
}

/** `paths` have anonymous volumes inside the volume. One that a spec mounts is the user's own choice. */
export function checkNested(
  view: ReadView,
  volume: string,
  paths: readonly string[],
): string | undefined {
  if (paths.length === 0) return undefined;
  const chosen = sharersOf(view, volume)
    .flatMap(({ service }) => service.spec.task.container?.mounts ?? [])
    .map(({ target }) => splitMark(target)[1].replace(/\/+$/, ""));
  const path = paths.find((it) => !chosen.includes(it));
  if (path === undefined) return undefined;
  const what = `the data in ${path} is not in volume ${volume}, but in an anonymous volume that the image declares, which is lost with the task`;
  return `${what}; first save it with 'swarmctl task cp' and 'swarmctl volume import', then mount that volume at exactly this path`;
}

/** The backup reads the host's path, so it would lack what such a task writes. */
export function checkStaleMounts(
  view: ReadView,
  { hostname, source }: FileHead,
  taskIds: readonly string[],
  isFile = false,
): string | undefined {
  const [task] = taskIds.flatMap((id) => view.get("task", id) ?? []);
  if (task === undefined) return undefined;
  if (isFile)
    return `task ${taskName(task)} still writes to the file that was at ${source} on ${hostname} before it was replaced, so the backup would lack those writes, and a restart can lose them; first save the task's file with 'swarmctl task exec ${task.id} cat PATH > FILE', because 'task cp' reads the host's; then stop the service, merge it into ${source}, and start the service again`;
  const what = `task ${taskName(task)} still writes to the directory that was at ${source} on ${hostname} before it was unmounted, replaced or mounted over, so the backup would lack those files`;
  // A restart alone would move the task off an unmounted share, or onto an empty directory, which its node refuses.
  const remount = "if a share or disk was unmounted there, mount it again";
  const stop = `otherwise stop the service, for example with 'swarmctl service scale ${task.serviceAnnotations.name}=0'`;
  // The engine's copy command mounts the host's path again, and so cannot reach those files.
  const merge = `then merge the earlier directory's files, which stay on ${hostname}, into ${source}, and start the service again`;
  const reveal =
    "to see files that a mount hides, run 'sudo unshare --mount' there, and unmount it in that shell";
  return [what, remount, stop, merge, reveal].join("; ");
}

/** Returns a warning. */
export function describeRotated({ hostname, source }: FileHead): string {
  return `the log ${source} on ${hostname} has been rotated, so the backup lacks what the service has written to it since; use logrotate's copytruncate, or mount the log's directory`;
}

/** Returns a warning, because a first or forced dump has no size check, and a pipe can hide a late failure. */
export function describeErrorOutput(path: string, errorOutput: string): string {
  if (errorOutput === "") return "";
  if (presetOfDump(path) !== undefined) return findPresetWarning(errorOutput);
  return `the backup command exited with status 0, but wrote error output: ${errorOutput}`;
}

/** Returns a warning. `report` comes from the node, and has one path in each line. */
export function describeMoved(volume: string, report: string): string {
  const paths = [...new Set(report.split("\n").filter(Boolean))];
  if (paths.length === 0) return "";
  return `files in ${volume} were renamed or removed during the backup, which may lack ${nameSome(paths)}`;
}

/** Returns a warning if `files` has separate archives of a directory that one of the service's `earlier` backups has once. */
export function describeSplit(files: readonly FileHead[], earlier: readonly BackupEntry[]): string {
  const wereOne = (one: FileHead, other: FileHead): boolean =>
    earlier.some((backup) => {
      const [left, right] = [one, other].map(({ slot, source }) =>
        backup.files.find((it) => it.slot === slot && it.source === source),
      );
      return left !== undefined && left.path === right?.path;
    });
  const split = files.filter((one) => files.some((other) => other !== one && wereOne(one, other)));
  if (split.length === 0) return "";
  const list = (key: "source" | "hostname"): string =>
    nameSome([...new Set(split.map((file) => file[key]))]);
  return `the replicas shared ${list("source")} in an earlier backup, but ${list("hostname")} seem to have separate copies now; check that each host has mounted the share, and that it is writable`;
}

function adviseOnLoss(service: string): string {
  return `if the present data is right, run 'swarmctl backup run --force ${service}', and if data is lost, 'swarmctl backup restore ${service}'`;
}
