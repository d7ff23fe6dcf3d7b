// The volumes of this node's engine, as directories. Data always arrives in a staging volume, which then takes the
// place of the real one, so an interrupted transfer never leaves a partial volume.

import { dirname, resolve } from "node:path";
import type { Task } from "@swarmkit/proto/types";
import { hostPathOf, readRequestName } from "@swarmkit/spec/directories";
import { otherMarkers, readLabel } from "@swarmkit/spec/labels";
import { isSuperseded, versionOf } from "@swarmkit/spec/local-data";
import {
  containerName,
  type Displacement,
  findMountedVolume,
  type ListedContainer,
  taskIdOfContainer,
} from "@swarmkit/spec/local-data-operations";
import { listMembers } from "@swarmkit/spec/pods";
import type { CopyMarker } from "@swarmkit/spec/records";
import { wireTexts } from "@swarmkit/spec/text";
import { readKeepLabel } from "../../../core/container/keep-volumes.ts";
import type { VolumeOperation } from "../../../core/local-data/volume-request.ts";
import { orAborted } from "../../base/or-aborted.ts";
import type { OpenRepository } from "../../base/tree-repository.ts";
import type { EngineVolume, VolumeEngine, VolumeKeeper } from "../executor/volume-engine.ts";
import type { Call, DataPlace, Disk } from "./disk.ts";
import { locatePath, resolvePath } from "./host-paths.ts";
import { hasFiles, readMarker, readStep } from "./marker-file.ts";
import { provideOldCopy } from "./old-copies.ts";
import { VolumeError } from "./volume-error.ts";
import { VolumeMarkers } from "./volume-markers.ts";

export interface VolumeRequest<Name extends VolumeOperation> extends Call<Name> {
  readonly volumes: LocalVolumes;
  /** A volume's name, or the name that stands for a path of the host. */
  readonly name: string;
  readonly openRepository?: OpenRepository | undefined;
}

/** Tells the managers about the markers, at once or soon. */
export interface VolumeReports {
  report(): Promise<void>;
  changed(): void;
  /** Reports describe a share as it was last seen, which must end once it is known to be gone. */
  foundLocal?(path: string): void;
  /** Resolves when the next report has the anonymous volumes of these tasks. */
  examine?(taskIds: readonly string[], signal: AbortSignal): Promise<void>;
}

/** swarmd names a task's anonymous volumes after its node and the task. */
export const taskVolumeName: RegExp = /^swarmkit\.\w{25}\.\w{25}\./;

/** A pause counts as undone after this many successful passes in a row. */
const resuming = { passes: 5, delayMs: 1000, timeoutMs: 30_000 } as const;

/** What a staging volume is kept for. A `job` belongs to the backup repository. */
export type StagingUse = "move" | "job" | "spent";

export interface LocalVolumesOptions {
  readonly engine: VolumeEngine;
  readonly disk: Disk;
  readonly keeper?: VolumeKeeper | undefined;
  readonly reports: VolumeReports;
  readonly tasks: () => readonly Task[];
  /** Removes a staging volume in the background once its use is over, in case the leader does not. */
  readonly sweep: (staging: string, use: StagingUse) => void;
}

interface FoundCopy {
  /** Differs for a volume that has been removed and created again. */
  readonly identity: string;
  readonly marker: CopyMarker;
}

interface Import {
  readonly name: string;
  readonly before: FoundCopy | undefined;
}

export class LocalVolumes {
  readonly #engine: VolumeEngine;
  readonly #tasks: () => readonly Task[];
  /** By staging volume. An older client takes no lease, so only the node knows of its import. */
  readonly #imports = new Map<string, Import>();
  readonly #sweep: LocalVolumesOptions["sweep"];
  /** By staging volume, the last of the activations and removals that run or wait. */
  readonly #queues = new Map<string, Promise<unknown>>();

  readonly disk: Disk;
  readonly keeper: VolumeKeeper | undefined;
  /** How many bytes each running `receive` has written, by staging volume. */
  readonly received: Map<string, number> = new Map();
  readonly markers: VolumeMarkers;
  readonly reports: VolumeReports;
  /** Each renewal replaces the object. */
  scratchLease: { readonly name: string } | undefined;
  /** Set while a container may be left paused. Staging volumes stay until then, as the evidence. */
  #resumption: Promise<void> | undefined;

  constructor({ engine, disk, keeper, reports, tasks, sweep }: LocalVolumesOptions) {
    this.#sweep = sweep;
    this.disk = disk;
    this.keeper = keeper;
    this.markers = new VolumeMarkers(engine, disk, keeper);
    this.reports = reports;
    this.#engine = engine;
    this.#tasks = tasks;
  }

  /** Returns the directory of a volume that can be copied. */
  async locate(name: string, signal: AbortSignal): Promise<string> {
    const volume = await this.#engine.findVolume(name, signal);
    if (volume === undefined) throw new VolumeError(404, `volume ${name} does not exist`);
    // The engine mounts such a volume only while a container uses it.
    if (volume.Driver !== "local" || Object.keys(volume.Options ?? {}).length > 0) {
      throw new VolumeError(400, `volume ${name} has a driver or driver options`);
    }
    const { Mountpoint: directory } = volume;
    const parent = await this.disk.stat(dirname(directory)).catch(() => undefined);
    if (parent === undefined) {
      const remedy = "run swarmd as root, with the engine's data directory at the same path";
      throw new VolumeError(500, `swarmd cannot access ${directory}; ${remedy}`);
    }
    // The host may have crashed between the two renames of an activation.
    await this.disk.makeDirectory(directory);
    return directory;
  }

  /** Like `locate`, but creates a missing volume. */
  async provide(name: string, signal: AbortSignal): Promise<string> {
    if ((await this.#engine.findVolume(name, signal)) === undefined)
      await this.#engine.createVolume({ Name: name }, signal);
    return await this.locate(name, signal);
  }

  /** The caller must end the volume's guard. */
  provideOldCopy(name: string, origin: Omit<Displacement, "atMs">): Promise<string> {
    return provideOldCopy(
      { disk: this.disk, engine: this.#engine, guardian: this.keeper },
      name,
      origin,
    );
  }

  /** Returns the directory in which the engine creates volumes. */
  async locateRoot(): Promise<string> {
    return `${(await this.#engine.setup()).DockerRootDir}/volumes`;
  }

  /** Also accepts the name that stands for a path of the host. */
  async locateData(name: string, signal: AbortSignal): Promise<DataPlace> {
    const path = readRequestName(name);
    return path === undefined
      ? { directory: await this.locate(name, signal) }
      : await locatePath(this.disk, await this.resolvePath(path, signal));
  }

  /** Stopped containers and tasks count too, because their links remain. */
  async resolvePath(path: string, signal: AbortSignal): Promise<string> {
    const listed = (await this.#engine.listContainers([], signal)).flatMap((it) => it.Mounts ?? []);
    const declared = this.#tasks().flatMap(({ spec }) => spec.container?.mounts ?? []);
    return await resolvePath(this.disk, path, [
      ...listed.filter((it) => it.RW).map((it) => it.Source ?? ""),
      ...declared.filter((it) => !it.readonly).map(hostPathOf),
    ]);
  }

  async listStaleTasks(path: string, signal: AbortSignal): Promise<readonly string[]> {
    return await this.disk.listStaleTasks(await this.#engine.listContainers([], signal), path);
  }

  /** Returns the directory of a staging volume, which is missing once it has become a volume's. */
  async findStaging(name: string, signal: AbortSignal): Promise<string | undefined> {
    const volume = await this.#engine.findVolume(name, signal);
    return stagedFor(volume) === undefined ? undefined : volume?.Mountpoint;
  }

  /** Returns the directory of a staging volume. No other volume can be written to. */
  async locateStaging(name: string, signal: AbortSignal): Promise<string> {
    if ((await this.findStaging(name, signal)) === undefined)
      throw new VolumeError(404, `staging volume ${name} does not exist`);
    return await this.locate(name, signal);
  }

  /** Creates an empty staging volume, and removes those that interrupted transfers have left. */
  async stage(
    name: string,
    use: StagingUse,
    signal: AbortSignal,
  ): Promise<{ readonly staging: string; readonly directory: string }> {
    this.#checkNoImport(name);
    await this.unstage(name, signal);
    const staging = this.#toStagingName(name);
    await this.#createStaging(name, staging);
    this.#sweep(staging, use);
    return { staging, directory: await this.locate(staging, signal) };
  }

  /** Serializes the activations and removals of a staging volume. */
  async lockStaging<T>(staging: string, work: () => Promise<T>): Promise<T> {
    const turn = (this.#queues.get(staging) ?? Promise.resolve()).then(work, work);
    this.#queues.set(staging, turn);
    try {
      return await turn;
    } finally {
      if (this.#queues.get(staging) === turn) this.#queues.delete(staging);
    }
  }

  /** Leaves a volume that a container still uses, without an error. */
  removeStaging(staging: string, signal?: AbortSignal): Promise<void> {
    const remove = (): Promise<void> => this.#engine.removeVolume(staging, signal);
    return this.keeper?.without(staging, remove) ?? remove();
  }

  /** Never rejects. The engine keeps a staging volume until the container that has loaded a backup into it is removed. */
  async discard(staging: string): Promise<void> {
    await this.removeStaging(staging).catch(() => undefined);
    this.#sweep(staging, "spent");
  }

  /** Lends an import a staging volume, and leaves the others alone, because they may belong to a restore or a move. */
  async withStaging<T>(name: string, use: (staging: string) => Promise<T>): Promise<T> {
    const before = await this.#findCopy(name);
    const staging = this.#toStagingName(name);
    // The engine lists the volume before it responds, and `unstage` must already spare it then.
    this.#imports.set(staging, { name, before });
    try {
      await this.#createStaging(name, staging);
      return await use(staging);
    } catch (error) {
      await this.discard(staging);
      throw error;
    } finally {
      this.#imports.delete(staging);
    }
  }

  async #findCopy(name: string): Promise<FoundCopy | undefined> {
    const volume = await this.#engine.findVolume(name);
    if (volume === undefined) return undefined;
    const identity = await this.disk.identify(dirname(volume.Mountpoint));
    return { identity, marker: await readMarker(this.disk, volume.Mountpoint) };
  }

  #checkNoImport(name: string): void {
    if ([...this.#imports.values()].some((it) => it.name === name))
      throw new VolumeError(409, `volume ${name} is being imported`);
  }

  /** Throws if an import's data would land in a copy that has been given up since the import began. */
  async checkImport(staging: string): Promise<void> {
    const running = this.#imports.get(staging);
    if (running === undefined) return;
    const { name, before } = running;
    const now = await this.#findCopy(name);
    if (before !== undefined && before.identity !== now?.identity)
      throw new VolumeError(409, `volume ${name} was removed during the import`);
    if (now === undefined || !isSuperseded(now.marker)) return;
    if (before === undefined || versionOf(before.marker) !== versionOf(now.marker))
      throw new VolumeError(409, `volume ${name} moved to another node during the import`);
  }

  #toStagingName(name: string): string {
    return `${name}.incoming-${this.disk.randomHex(4)}`;
  }

  async #createStaging(name: string, staging: string): Promise<void> {
    const labels = { [otherMarkers.stagingFor]: name };
    await this.keeper?.guard(staging, labels);
    // The engine would finish a canceled request after the caller has looked for what to remove.
    await this.#engine.createVolume({ Name: staging, Labels: labels });
  }

  /**
   * Removes the staging volumes of one volume, except those of running imports. Without a name, removes those of all
   * volumes, except the ones that a repeated activation needs.
   */
  async unstage(name: string | undefined, signal?: AbortSignal): Promise<void> {
    // Listing first fails the request if the engine still hangs.
    const names = await this.#engine.listVolumes(name ?? "", signal);
    if (this.#resumption !== undefined)
      await orAborted(this.#resumption, signal ?? AbortSignal.timeout(resuming.timeoutMs));
    for (const staging of names.filter((other) => other.includes(".incoming-"))) {
      const volume = await this.#engine.findVolume(staging, signal);
      const owner = stagedFor(volume);
      if (volume === undefined || owner === undefined || owner !== (name ?? owner)) continue;
      if (this.#imports.has(staging)) continue;
      if (name === undefined && (await readStep(this.disk, volume.Mountpoint))) {
        this.#sweep(staging, "job");
        continue;
      }
      await this.lockStaging(staging, () => this.removeStaging(staging, signal));
      // The engine keeps it while the container that has loaded a backup exists, which can outlast swarmd.
      if (await this.#engine.findVolume(staging, signal)) this.#sweep(staging, "spent");
    }
  }

  /** Whether the volume exists and has any files. */
  async hasData(name: string, signal: AbortSignal): Promise<boolean> {
    if ((await this.#engine.findVolume(name, signal)) === undefined) return false;
    return await hasFiles(this.disk, await this.locate(name, signal));
  }

  /** Returns the containers, in any state, that mount any of the volumes. */
  async listUsers(
    names: readonly string[],
    access: "write" | "any",
    signal: AbortSignal,
  ): Promise<readonly ListedContainer[]> {
    const containers = await this.#engine.listContainers([], signal);
    return containers.filter((it) => findMountedVolume(it, names, access));
  }

  /** Returns the running and paused containers that can write to any of the volumes. */
  async listWriters(
    names: readonly string[],
    signal: AbortSignal,
  ): Promise<readonly ListedContainer[]> {
    const writers = await this.listUsers(names, "write", signal);
    return writers.filter(({ State }) => State === "running" || State === "paused");
  }

  async setPaused(containers: readonly ListedContainer[], isPaused: boolean): Promise<void> {
    const calls = containers.map(({ Id }) => this.#engine.setPaused(Id, isPaused));
    // A pause that is still in flight could otherwise overtake the call that undoes it.
    await Promise.allSettled(calls);
    await Promise.all(calls);
  }

  /** Resumes the containers that a backup has left paused. Its staging volume is the evidence; returns false without one. */
  async resumeInterrupted(signal: AbortSignal): Promise<boolean> {
    const staged = (await this.#engine.listVolumes("", signal)).flatMap(
      (name) => /^(.*)\.incoming-[0-9a-f]{8}$/.exec(name)?.[1] ?? [],
    );
    if (staged.length === 0) return false;
    const writers = await this.listUsers(staged, "write", signal);
    const paused = writers.filter(({ State }) => State === "paused");
    await this.setPaused(paused, false);
    return true;
  }

  /** Outlasts an engine that hangs, and that may still carry out a pause when it continues. */
  keepResuming(stopping?: AbortSignal): void {
    const run = async (): Promise<void> => {
      for (let passes = 0; passes < resuming.passes && !stopping?.aborted;) {
        await this.disk.sleep(resuming.delayMs);
        passes = await this.resumeInterrupted(AbortSignal.timeout(resuming.timeoutMs)).then(
          (hasStaging) => (hasStaging ? passes + 1 : resuming.passes),
          () => 0,
        );
      }
      this.#resumption = undefined;
    };
    this.#resumption ??= run();
  }

  /** Throws if a running container has the volume mounted. For a move's source, an import is a writer too. */
  async checkUnused(name: string, access: "write" | "any", signal: AbortSignal): Promise<void> {
    if (access === "write") this.#checkNoImport(name);
    await this.#checkStopped(name, await this.listUsers([name], access, signal), signal);
    const path = readRequestName(name);
    if (path === undefined || access === "write") return;
    const real = await this.resolvePath(path, signal);
    const containers = await this.#engine.listContainers([], signal);
    await this.#checkStopped(name, this.disk.listAliasUsers(containers, real), signal);
  }

  /** Returns the container paths with data that seems to be in the volume, but is in an anonymous one inside it. */
  async listNestedPaths(outer: string, signal: AbortSignal): Promise<readonly string[]> {
    const paths: string[] = [];
    for (const { Mounts } of await this.listWriters([outer], signal)) {
      const mounts = Mounts ?? [];
      const roots = mounts.filter(({ Name }) => Name === outer).map((it) => `${it.Destination}/`);
      for (const { Name: name = "", Destination: path } of mounts) {
        if (!taskVolumeName.test(name) || !roots.some((root) => path.startsWith(root))) continue;
        // A volume with a driver cannot be read, and so may have files.
        if (await this.hasData(name, signal).catch(() => true)) paths.push(path);
      }
    }
    return paths;
  }

  /** Throws if a move would leave data behind, or if a standalone container, which it cannot stop, writes to the volume. */
  async checkMovable(name: string, signal: AbortSignal): Promise<void> {
    this.#checkNoImport(name);
    const writers = await this.listWriters([name], signal);
    const standalone = writers.filter((it) => !taskIdOfContainer(it));
    await this.#checkStopped(name, standalone, signal);
    const tasks = this.#tasks().filter(({ id }) =>
      writers.some((it) => taskIdOfContainer(it) === id),
    );
    // Such a task's other anonymous volumes are scratch space.
    if (tasks.length > 0 && tasks.every((it) => readKeepLabel(it) !== undefined)) return;
    // An anonymous volume in the spec, such as one for a cache, is the user's own choice.
    const declared = tasks
      .flatMap(({ spec }) => listMembers(spec))
      .flatMap(({ spec }) => spec.container?.mounts ?? [])
      .map(({ target }) => resolve("/", target));
    const path = (await this.listNestedPaths(name, signal)).find(
      (it) => !declared.includes(resolve("/", it)),
    );
    if (path === undefined) return;
    const why = `the data in ${path} is not in volume ${name}, but in an anonymous volume that a move would lose`;
    throw new VolumeError(
      409,
      `${why}; save it with 'swarmctl task cp' before the task stops, and then mount a named volume at exactly that path`,
    );
  }

  async #checkStopped(
    name: string,
    users: readonly ListedContainer[],
    signal: AbortSignal,
  ): Promise<void> {
    for (const { Id, Names } of users) {
      // The list keeps a container's old state if the engine could not save the new one, as on a full disk.
      if (!(await this.#engine.findContainer(Id, signal))?.State.Running) continue;
      const container = containerName({ Id, Names });
      throw new VolumeError(
        409,
        wireTexts.volumeInUse.format(readRequestName(name) ?? name, container),
      );
    }
  }

  /** The offset of container user IDs on this host, which two nodes must share to exchange files. */
  async idShift(): Promise<string> {
    // With `userns-remap`, the engine names its data directory `UID.GID`.
    return /\/(\d+\.\d+)\/?$/.exec((await this.#engine.setup()).DockerRootDir)?.[1] ?? "0.0";
  }
}

/** Returns undefined unless it is a staging volume. */
function stagedFor(volume: EngineVolume | undefined): string | undefined {
  return readLabel(volume?.Labels ?? undefined, otherMarkers.stagingFor);
}
