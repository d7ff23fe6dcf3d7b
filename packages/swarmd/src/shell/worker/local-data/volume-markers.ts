// Reads and changes the markers of this node's volumes. Changes are serialized, so that either a task starts on a copy
// or a move takes the copy away, but never both.

import type { MarkerChange, Task, VolumeCopy } from "@swarmkit/proto/types";
import {
  anonymousVolumeName,
  isOnDisk,
  listVolumeMounts,
  type VolumeMount,
  versionOf,
} from "@swarmkit/spec/local-data";
import { blankMarker, type CopyMarker, toMarker } from "@swarmkit/spec/records";
import { isEqual } from "../../../core/lib/equal.ts";
import type { Millis } from "../../../core/lib/time.ts";
import { admitTask, reusesOldCopy } from "../../../core/local-data/markers.ts";
import { Semaphore } from "../../base/semaphore.ts";
import { ExecutorError } from "../executor/port.ts";
import type { EngineVolume, VolumeEngine, VolumeKeeper } from "../executor/volume-engine.ts";
import type { Disk } from "./disk.ts";
import { pollDuring } from "./first-files.ts";
import { hasFiles, readMarker, writeMarker } from "./marker-file.ts";
import { findEarlierReason, setAside, type VolumeHost } from "./old-copies.ts";

/** The volumes of one task, and the staging volumes of transfers. */
const temporaryName = /^swarmkit\.|\.incoming-[0-9a-f]{8}$/;

export function isTrackedVolume(name: string): boolean {
  return !temporaryName.test(name);
}

interface ListedCopy extends VolumeCopy {
  readonly isEmpty: boolean;
}

export class VolumeMarkers {
  readonly #engine: VolumeEngine;
  readonly #disk: Disk;
  readonly #keeper: VolumeKeeper | undefined;
  readonly #lock = new Semaphore(1);
  /** By volume, the move that has begun its last copy. The start of a task cancels it, and so does new data. */
  readonly #frozenFor = new Map<string, string>();

  constructor(engine: VolumeEngine, disk: Disk, keeper?: VolumeKeeper) {
    this.#keeper = keeper;
    this.#disk = disk;
    this.#engine = engine;
  }

  /** Returns undefined if this node keeps no markers. */
  async list(signal: AbortSignal): Promise<readonly ListedCopy[] | undefined> {
    if (!(await this.#disk.keepsMarkers(this.#engine))) return undefined;
    // This waits for every volume plugin, so it must not hold up the starts of tasks.
    const volumes = await this.#engine.inspectVolumes(signal);
    return await this.exclusively(async () => {
      const copies: ListedCopy[] = [];
      for (const volume of volumes) {
        const marker = isTrackedVolume(volume.Name) ? await read(this.#disk, volume) : blankMarker;
        // A used host can have thousands of anonymous volumes. One counts once a task has mounted it by its name.
        if (marker.generation === 0 && anonymousVolumeName.test(volume.Name)) continue;
        if (marker.dataId === "") continue;
        const isEmpty = isPlain(volume) && (await this.#isEmpty(volume.Mountpoint));
        copies.push({ name: volume.Name, marker, isEmpty });
      }
      return copies;
    });
  }

  /**
   * Checks the task's volumes before `create` lets the engine create the missing ones and fill them from the image.
   * `create` receives the names of the missing ones.
   */
  async prepare(
    task: Task,
    signal: AbortSignal,
    create: (missing: readonly string[]) => Promise<void>,
  ): Promise<void> {
    const blank: string[] = [];
    const missing: string[] = [];
    for (const mount of await this.#listMounts(task)) {
      const volume = await this.#engine.findVolume(mount.name, signal);
      const marker = await read(this.#disk, volume);
      admit(marker, task, mount, 0);
      const isEmptied =
        reusesOldCopy(marker, task, mount) && (await this.#vacate(task, mount, signal));
      if (isEmptied || marker.state === "blank") blank.push(mount.name);
      if (volume === undefined) missing.push(mount.name);
    }
    // A pod's first container fills its volumes even if the next one cannot be created.
    await create(missing).catch(async (error: unknown) => {
      await this.#keepBlank(blank, signal).catch(() => undefined);
      throw error;
    });
    await this.#keepBlank(blank, signal);
  }

  /** The image's files are not data. */
  async #keepBlank(names: readonly string[], signal: AbortSignal): Promise<void> {
    for (const name of names) {
      await this.change(name, signal, async (marker, directory) =>
        marker.generation === 0 && (await hasFiles(this.#disk, directory))
          ? { ...marker, generation: 1, state: "blank" }
          : marker,
      );
    }
  }

  /** New data begins empty, and the old copy keeps its files under another name. Another task may have been first. */
  #vacate(task: Task, mount: VolumeMount, signal: AbortSignal): Promise<boolean> {
    return this.exclusively(async () => {
      const volume = await this.#engine.findVolume(mount.name, signal);
      const marker = await read(this.#disk, volume);
      const reason = reusesOldCopy(marker, task, mount) ? findEarlierReason(marker) : undefined;
      if (volume === undefined || reason === undefined) return false;
      await setAside(this.#host, mount.name, volume.Mountpoint, reason);
      return true;
    });
  }

  /** Moves the volume's files to an old copy. */
  setAside(name: string, directory: string): Promise<void> {
    return this.exclusively(() => setAside(this.#host, name, directory, "unmounted"));
  }

  get #host(): VolumeHost {
    return { disk: this.#disk, engine: this.#engine, guardian: this.#keeper };
  }

  /** Removes a volume that has never held data and has no files. The engine keeps one that a container uses. */
  async removeIfEmpty(name: string, signal: AbortSignal): Promise<void> {
    await this.exclusively(async () => {
      const volume = await this.#engine.findVolume(name, signal);
      if (volume === undefined || (await read(this.#disk, volume)).state !== "blank") return;
      if (!(await hasFiles(this.#disk, volume.Mountpoint)))
        await this.#engine.removeVolume(name, signal);
    });
  }

  /** Throws an `ExecutorError` if the task must not start. */
  async start(task: Task, now: Millis, signal: AbortSignal): Promise<void> {
    for (const mount of await this.#listMounts(task)) {
      await this.change(mount.name, signal, (marker) => {
        if (mount.isWritable) this.cancelFreeze(mount.name);
        return admit(marker, task, mount, now);
      });
    }
  }

  /** Calls `changed` for each of the task's volumes that gets its first files. Never rejects. */
  async watch(
    task: Task,
    exit: Promise<unknown>,
    options: Parameters<typeof pollDuring>[1],
  ): Promise<void> {
    const mounts = await this.#listMounts(task).catch(() => []);
    const watching = mounts
      .filter((it) => it.isWritable)
      .map(async ({ name }) => {
        const found = await this.findPlain(name);
        if (found === undefined) return;
        await pollDuring(exit, options, async () => !(await this.#isEmpty(found.directory)));
        options.changed();
      });
    await Promise.allSettled(watching);
  }

  async apply({ name, marker, basedOn }: MarkerChange, signal: AbortSignal): Promise<void> {
    await this.change(name, signal, (old) =>
      versionOf(old) === basedOn && marker !== undefined ? toMarker(marker) : old,
    );
  }

  freeze(name: string, moveId: string): void {
    this.#frozenFor.set(name, moveId);
  }

  cancelFreeze(name: string): void {
    this.#frozenFor.delete(name);
  }

  /** Returns whether the volume has stayed unused since `freeze`. */
  thaw(name: string, moveId: string): boolean {
    return this.#frozenFor.get(name) === moveId && this.#frozenFor.delete(name);
  }

  /** Waits for the changes in progress. A volume that does not exist has a blank marker, and no directory. */
  find(name: string, signal: AbortSignal): Promise<{ marker: CopyMarker; directory: string }> {
    return this.exclusively(async () => {
      const volume = await this.#engine.findVolume(name, signal);
      return { marker: await read(this.#disk, volume), directory: volume?.Mountpoint ?? "" };
    });
  }

  /** Returns undefined unless the volume's directory shows its files. */
  async findPlain(
    name: string,
    signal?: AbortSignal,
  ): Promise<{ marker: CopyMarker; directory: string } | undefined> {
    if (!isTrackedVolume(name) || !(await this.#disk.keepsMarkers(this.#engine))) return undefined;
    const volume = await this.#engine.findVolume(name, signal);
    if (volume === undefined || !isPlain(volume)) return undefined;
    return { marker: await read(this.#disk, volume), directory: volume.Mountpoint };
  }

  /** Stores and returns what `decide` makes of the marker. A volume that does not exist has a blank one. */
  change(
    name: string,
    signal: AbortSignal,
    decide: (marker: CopyMarker, directory: string) => CopyMarker | Promise<CopyMarker>,
  ): Promise<CopyMarker> {
    return this.exclusively(async () => {
      const volume = await this.#engine.findVolume(name, signal);
      const old = await read(this.#disk, volume);
      const marker = await decide(old, volume?.Mountpoint ?? "");
      if (volume !== undefined && old.state !== "remote" && !isEqual(marker, old))
        await writeMarker(this.#disk, volume.Mountpoint, marker);
      return marker;
    });
  }

  exclusively<T>(work: () => Promise<T>): Promise<T> {
    return this.#lock.run(work);
  }

  /** What cannot be read may have files. */
  async #isEmpty(directory: string): Promise<boolean> {
    return !(await hasFiles(this.#disk, directory).catch(() => true));
  }

  async #listMounts(task: Task): Promise<readonly VolumeMount[]> {
    const mounts = listVolumeMounts(task).filter(({ name }) => isTrackedVolume(name));
    return mounts.length > 0 && (await this.#disk.keepsMarkers(this.#engine)) ? mounts : [];
  }
}

/** The engine mounts any other volume only while a container uses it, so its directory does not show its files. */
function isPlain({ Driver, Options }: EngineVolume): boolean {
  return Driver === "local" && Object.keys(Options ?? {}).length === 0;
}

function admit(marker: CopyMarker, task: Task, mount: VolumeMount, now: Millis): CopyMarker {
  const admitted = admitTask(marker, task, mount, now);
  if (!admitted.ok) throw new ExecutorError("rejected", admitted.message);
  return admitted.value;
}

async function read(disk: Disk, volume: EngineVolume | undefined): Promise<CopyMarker> {
  if (volume === undefined) return blankMarker;
  const { Driver, Mountpoint, Options } = volume;
  if (!isOnDisk(Driver, Options ?? {}))
    return { ...blankMarker, dataId: "remote", state: "remote" };
  return await readMarker(disk, Mountpoint).catch((error: NodeJS.ErrnoException) => {
    // The engine has just removed the volume.
    if (error.code === "ENOENT") return blankMarker;
    throw error;
  });
}
