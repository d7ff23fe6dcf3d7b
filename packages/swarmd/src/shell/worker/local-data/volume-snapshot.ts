// Makes a crash-consistent copy of volumes that are in use. The containers are paused only for the last changes.
import { statfs } from "node:fs/promises";
import { buffer } from "node:stream/consumers";
import { setTimeout as sleep } from "node:timers/promises";
import { fileEntry } from "@swarmkit/spec/directories";
import type { ListedContainer } from "@swarmkit/spec/local-data-operations";
import type { Millis } from "../../../core/lib/time.ts";
import { isVolumeName } from "../../../core/local-data/volume-request.ts";
import { messageOf } from "../../base/message-of.ts";
import { runConfined, startConfined } from "./confined.ts";
import { copyData, type DataPlace } from "./host-paths.ts";
import { VolumeError } from "./volume-error.ts";
import { jsonReply, type VolumeReply, type VolumeRequest } from "./volume-request.ts";

const pauseMsMax: Millis = 30_000;
/** For a copy that a container has disturbed. */
const defaultDelaysMs: readonly Millis[] = [100, 1000, 3000, 10_000];
/** The first pass copies everything, and the second what has changed meanwhile. */
const livePasses = 2;
/** File times come from a coarse clock, and some file systems store whole seconds. */
const timeMarginSeconds = 2;
/** The copy shares its disk with the data that the tasks are writing. */
const reservedBytes = 256 * 1024 * 1024;

/**
 * rsync skips a file whose size and mtime are unchanged. The script therefore first removes the copies of the files that
 * have a new ctime, or are below a directory that was renamed. It prints the directories' inodes, and reads those of the
 * previous pass. After the sync, even a write to a mapped page updates the ctime. Hard links wait for the last pass,
 * because rsync can deadlock if they change. Status 23 and 24 mean that files changed, which the next pass corrects.
 */
const passScript = `
list_directories() { find . -type d -printf '%i %p\\0'; }
cd /original
[ "$2" = paused ] || sync -f . || exit
list_directories 2> /dev/null
[ -z "$1" ] || {
  find . -type f -newerct "@$1" -print0
  { cat; list_directories; } | sort -z -S 50% | uniq -zu | cut -z -d ' ' -f 2- |
    xargs -0 -r sh -c 'find "$@" -type f -print0' sh
} 2> /dev/null | (cd /volume && xargs -0 -r rm -f -- 2> /dev/null)
copy() { rsync --archive --acls --xattrs --sparse --numeric-ids --delete --force --modify-window=-1 "$@" ./ /volume/; }
if [ "$2" = paused ]; then copy --hard-links; else copy || [ $? = 23 -o $? = 24 ]; fi
`;

interface Copy {
  readonly staging: string;
  readonly original: DataPlace;
  readonly directory: string;
  /** When the previous pass began, in Unix seconds, and the directories that it saw. */
  since: string;
  directories: Uint8Array;
}

/** A container may have written during the last pass. */
class DisturbedError extends VolumeError {
  constructor(refusal?: string) {
    const why = "a container started or stopped each time that its volumes were copied";
    super(409, refusal ?? `${why}; wait until its deployment or job has finished`);
  }
}

/** Copies the volume and those in `also` at one moment. Returns the staging volumes, which the leader must remove. */
export async function snapshot(request: VolumeRequest): Promise<VolumeReply> {
  // Each attempt has new copies: after a disturbed pass, ctimes no longer show what the old ones lack.
  for (const delayMs of request.retryDelaysMs ?? defaultDelaysMs) {
    try {
      return await copyVolumes(request);
    } catch (error) {
      if (!(error instanceof DisturbedError)) throw error;
    }
    await sleep(delayMs, undefined, { signal: request.signal });
  }
  return await copyVolumes(request);
}

async function copyVolumes(request: VolumeRequest): Promise<VolumeReply> {
  const { volumes, name, query, signal } = request;
  const names = [name, ...query.getAll("also")];
  if (!names.every(isVolumeName)) throw new VolumeError(400, "invalid volume name");
  const copies: Copy[] = [];
  try {
    for (const volume of names) {
      const original = await volumes.locateData(volume, signal);
      const staging = await volumes.stage(volume, signal);
      volumes.sweepAfterMove(staging);
      const directory = await volumes.locateStaging(staging, signal);
      const copy = { staging, original, directory, since: "", directories: new Uint8Array() };
      copies.push(copy);
      await checkSpace(copy, signal);
      for (let pass = 0; pass < livePasses; pass += 1) await runPass(copy, "live", signal);
    }
    await whilePaused(request, names, async (deadline) => {
      for (const copy of copies) await runPass(copy, "paused", deadline);
    });
  } catch (error) {
    for (const volume of names) await volumes.unstage(volume).catch(() => undefined);
    throw error;
  }
  return jsonReply({ stagings: copies.map(({ staging }) => staging) });
}

async function whilePaused(
  request: VolumeRequest,
  names: readonly string[],
  work: (signal: AbortSignal) => Promise<void>,
): Promise<void> {
  const { volumes, signal } = request;
  const writers = await volumes.listWriters(names, signal);
  const running = writers.filter(({ State }) => State === "running");
  const timeout = AbortSignal.timeout(pauseMsMax);
  try {
    // A container that has exited cannot be paused, and need not be.
    const refusal = await volumes.setPaused(running, true).then(() => undefined, messageOf);
    const before = await volumes.listAllWriters(names, signal);
    if (before.some(({ State }) => State === "running")) throw new DisturbedError(refusal);
    // A disturbance can also be why the work has failed.
    const [copied] = await Promise.allSettled([work(AbortSignal.any([signal, timeout]))]);
    if (mayHaveRun(before, await volumes.listAllWriters(names, signal))) throw new DisturbedError();
    if (copied.status === "rejected") throw copied.reason;
  } catch (error) {
    if (!timeout.aborted) throw error;
    const why = `the last changes could not be copied in a pause of ${pauseMsMax / 1000} s`;
    throw new VolumeError(
      500,
      `${why}; use --backup-command, or --backup-method postgres, mariadb or mysql`,
    );
  } finally {
    await volumes
      .setPaused(running, false)
      .catch(() => volumes.keepResuming(undefined, request.retryDelaysMs?.[0]));
  }
}

/** Also notices a short job that has both started and exited in between. */
function mayHaveRun(
  before: readonly ListedContainer[],
  after: readonly ListedContainer[],
): boolean {
  const isIn = (list: readonly ListedContainer[], { Id, State }: ListedContainer): boolean =>
    list.some((it) => it.Id === Id && it.State === State);
  return (
    before.some((it) => it.State === "paused" && !isIn(after, it)) ||
    after.some((it) => it.State !== "created" && !isIn(before, it))
  );
}

async function runPass(copy: Copy, state: "live" | "paused", signal: AbortSignal): Promise<void> {
  const { directory, original } = copy;
  if (original.file !== undefined) {
    if (state === "paused") await copyData(original, { directory, file: fileEntry }, signal);
    return;
  }
  const since = String(Math.floor(Date.now() / 1000) - timeMarginSeconds);
  const words = [copy.since, state];
  const options = { directory, original: original.directory, script: passScript, words, signal };
  const { input, output, finished } = startConfined({ ...options, access: "rw" });
  input.end(copy.directories);
  [copy.directories] = await Promise.all([buffer(output), finished]);
  copy.since = since;
}

async function checkSpace({ directory, original }: Copy, signal: AbortSignal): Promise<void> {
  // du fails for files that disappear while it runs.
  const script = 'du -s -B1 "./$1" 2> /dev/null; true';
  const words = [original.file ?? ""];
  const usage = await runConfined({
    directory: original.directory,
    access: "ro",
    script,
    words,
    signal,
  });
  const neededBytes = Number.parseInt(usage, 10) + reservedBytes;
  const { bavail, bsize } = await statfs(directory);
  if (bavail * bsize >= neededBytes) return;
  const needed = `${Math.ceil(neededBytes / 2 ** 20)} MiB of free disk space`;
  throw new VolumeError(507, `the copy needs ${needed}; free some, or use another backup method`);
}
