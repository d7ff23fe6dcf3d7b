// Makes a crash-consistent copy of volumes that are in use. The containers are paused only for the last changes.
import { fileEntry } from "@swarmkit/spec/directories";
import type { ListedContainer } from "@swarmkit/spec/local-data-operations";
import type { Millis } from "../../../core/lib/time.ts";
import { isVolumeName, type VolumeResult } from "../../../core/local-data/volume-request.ts";
import { messageOf } from "../../base/message-of.ts";
import type { DataPlace, Disk, SnapshotPass } from "./disk.ts";
import type { VolumeRequest } from "./local-volumes.ts";
import { VolumeError } from "./volume-error.ts";

const pauseMsMax: Millis = 30_000;
/** For a copy that a container has disturbed. */
const retryDelaysMs: readonly Millis[] = [100, 1000, 3000, 10_000];
/** The first pass copies everything, and the second what has changed meanwhile. */
const livePasses = 2;
/** The copy shares its disk with the data that the tasks are writing. */
const reservedBytes = 256 * 1024 * 1024;

interface Snapshot {
  readonly staging: string;
  readonly original: DataPlace;
  readonly directory: string;
  previous?: SnapshotPass;
}

/** A container may have written during the last pass. */
class DisturbedError extends VolumeError {
  constructor(refusal?: string) {
    const why = "a container started or stopped each time that its volumes were copied";
    super(409, refusal ?? `${why}; wait until its deployment or job has finished`);
  }
}

/** Copies the volume and those in `also` at one moment. Returns the staging volumes, which the leader must remove. */
export async function snapshot(
  request: VolumeRequest<"snapshot">,
): Promise<VolumeResult<"snapshot">> {
  // Each attempt has new copies: after a disturbed pass, ctimes no longer show what the old ones lack.
  for (const delayMs of retryDelaysMs) {
    try {
      return await copyVolumes(request);
    } catch (error) {
      if (!(error instanceof DisturbedError)) throw error;
    }
    await request.volumes.disk.sleep(delayMs, request.signal);
  }
  return await copyVolumes(request);
}

async function copyVolumes(request: VolumeRequest<"snapshot">): Promise<VolumeResult<"snapshot">> {
  const { volumes, name, query, signal } = request;
  const { disk } = volumes;
  const names = [name, ...(query.also ?? [])];
  if (!names.every(isVolumeName)) throw new VolumeError(400, "invalid volume name");
  const copies: Snapshot[] = [];
  try {
    for (const volume of names) {
      const original = await volumes.locateData(volume, signal);
      const copy = { original, ...(await volumes.stage(volume, "job", signal)) };
      copies.push(copy);
      await checkSpace(disk, copy, signal);
      for (let pass = 0; pass < livePasses; pass += 1) await runPass(disk, copy, false, signal);
    }
    await whilePaused(request, names, async (deadline) => {
      for (const copy of copies) await runPass(disk, copy, true, deadline);
    });
  } catch (error) {
    for (const volume of names) await volumes.unstage(volume).catch(() => undefined);
    throw error;
  }
  return { stagings: copies.map(({ staging }) => staging) };
}

async function whilePaused(
  request: VolumeRequest<"snapshot">,
  names: readonly string[],
  work: (signal: AbortSignal) => Promise<void>,
): Promise<void> {
  const { volumes, signal } = request;
  const listWriters = () => volumes.listUsers(names, "write", signal);
  const running = (await listWriters()).filter(({ State }) => State === "running");
  const timeout = AbortSignal.timeout(pauseMsMax);
  try {
    // A container that has exited cannot be paused, and need not be.
    const refusal = await volumes.setPaused(running, true).then(() => undefined, messageOf);
    const before = await listWriters();
    if (before.some(({ State }) => State === "running")) throw new DisturbedError(refusal);
    // A disturbance can also be why the work has failed.
    const [copied] = await Promise.allSettled([work(AbortSignal.any([signal, timeout]))]);
    if (mayHaveRun(before, await listWriters())) throw new DisturbedError();
    if (copied.status === "rejected") throw copied.reason;
  } catch (error) {
    if (!timeout.aborted) throw error;
    const why = `the last changes could not be copied in a pause of ${pauseMsMax / 1000} s`;
    throw new VolumeError(
      500,
      `${why}; use --backup-command, or --backup-method postgres, mariadb or mysql`,
    );
  } finally {
    await volumes.setPaused(running, false).catch(() => volumes.keepResuming());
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

async function runPass(
  disk: Disk,
  copy: Snapshot,
  isPaused: boolean,
  signal: AbortSignal,
): Promise<void> {
  const { directory, original, previous } = copy;
  const pass = { from: original.directory, to: directory, isPaused, previous };
  if (original.file === undefined) copy.previous = await disk.copyPass(pass, signal);
  else if (isPaused) await disk.copy(original, { directory, file: fileEntry }, signal);
}

async function checkSpace(
  disk: Disk,
  { directory, original }: Snapshot,
  signal: AbortSignal,
): Promise<void> {
  const neededBytes = (await disk.measureUsage(original, signal)) + reservedBytes;
  const { bavail, bsize } = await disk.statfs(directory);
  if (bavail * bsize >= neededBytes) return;
  const needed = `${Math.ceil(neededBytes / 2 ** 20)} MiB of free disk space`;
  throw new VolumeError(507, `the copy needs ${needed}; free some, or use another backup method`);
}
