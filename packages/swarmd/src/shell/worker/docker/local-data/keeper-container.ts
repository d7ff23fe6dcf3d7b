// The engine prunes every volume that no container refers to, and every container that is not running. One sleeping
// container therefore mounts the kept volumes. A file beside each volume's data records that it is kept.
// A volume that an operation is filling gets a *guard*: a container of its own, so that the shared one is not replaced.
import { execFile } from "node:child_process";
import { createHash } from "node:crypto";
import { access, readdir, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { promisify } from "node:util";
import { otherMarkers } from "@swarmkit/spec/labels";
import type { ContainerCreateOptions, ContainerInfo, MountSettings } from "dockerode";
import type { Millis } from "../../../../core/lib/time.ts";
import type { Clock } from "../../../base/clock.ts";
import type { Logger } from "../../../base/log.ts";
import { messageOf } from "../../../base/message-of.ts";
import { Semaphore } from "../../../base/semaphore.ts";
import type { VolumeKeeper } from "../../executor/volume-engine.ts";
import { taskLabels } from "../container-config.ts";
import type { Engine } from "../engine.ts";

const keeperName = "swarmkit-volume-keeper";
const guardSuffix = "-guard";
const imageBytesMax = 64 * 1024 * 1024;
/** A failed start causes volume events, which would cause the next attempt at once. */
const retryDelayMs: Millis = 10_000;
const run = promisify(execFile);

export interface KeeperOptions {
  readonly engine: Engine;
  readonly clock: Clock;
  readonly log: Logger;
  readonly signal: AbortSignal;
}

export class KeeperContainer implements VolumeKeeper {
  readonly #options: KeeperOptions;
  readonly #lock = new Semaphore(1);
  readonly #removing = new Set<string>();
  #nodeId: string | undefined;
  #hasDeferred = false;
  #retryAt: Millis = 0;

  constructor(options: KeeperOptions) {
    this.#options = options;
  }

  /** A node reports its volumes before it has registered. */
  configure(nodeId: string): void {
    this.#nodeId = nodeId;
    if (this.#hasDeferred) void this.update([], []);
  }

  update(kept: readonly string[], released: readonly string[]): Promise<void> {
    const { engine, signal } = this.#options;
    return this.#exclusively(async () => {
      for (const name of released) await rm(await this.#flagPath(name), { force: true });
      for (const name of kept) {
        if (this.#removing.has(name) || (await this.#isKept(name))) continue;
        const volume = await engine.findVolume(name, signal);
        // The engine never prunes a volume with options, and its device must not stay mounted.
        if (volume !== undefined && Object.keys(volume.Options ?? {}).length === 0)
          await writeFile(await this.#flagPath(name), "");
      }
      const names: string[] = [];
      for (const name of await readdir(await this.#root()))
        if (await this.#isKept(name)) names.push(name);
      await this.#mount(names.sort());
    });
  }

  async inherit(name: string, heir: string): Promise<void> {
    if (await this.#isKept(name)) await this.update([heir], []);
  }

  /** The engine creates the volume with the container, so no prune finds it unused. */
  guard(volume: string, labels: Record<string, string>): Promise<void> {
    return this.#exclusively(async () => {
      if (this.#nodeId === undefined) return;
      const name = `${toContainerName([volume])}${guardSuffix}`;
      await this.#run(name, toKeeperConfig(name, [volume], this.#nodeId, labels));
    });
  }

  unguard(volume: string): Promise<void> {
    return this.#removeGuards(({ Mounts }) => Mounts.some(({ Name }) => Name === volume));
  }

  async without(name: string, remove: () => Promise<void>): Promise<void> {
    await this.unguard(name);
    this.#removing.add(name);
    const isKept = await this.#lock.run(() => this.#isKept(name));
    try {
      if (isKept) await this.update([], [name]);
      await remove();
    } finally {
      this.#removing.delete(name);
      // The engine may have refused.
      if (isKept) await this.update([name], []);
    }
  }

  /** The files stay, so the protection resumes if the host joins a swarm again. */
  async remove(): Promise<void> {
    await this.#removeGuards(() => true);
    await this.#exclusively(() => this.#mount([]));
  }

  #removeGuards(isSelected: (guard: ContainerInfo) => boolean): Promise<void> {
    const { engine, signal } = this.#options;
    return this.#exclusively(async () => {
      const sleepers = await this.#listSleepers();
      const guards = sleepers.filter((it) => isGuard(it) && isSelected(it));
      for (const { Id } of guards) await engine.removeContainer(Id, signal);
      if (guards.length > 0 && guards.length === sleepers.length)
        await engine.removeImage(keeperName);
    });
  }

  async #listSleepers(): Promise<readonly ContainerInfo[]> {
    const { engine, signal } = this.#options;
    const all = await engine.listContainers([otherMarkers.volumeKeeper], signal);
    return all.filter(({ Labels }) => !(otherMarkers.reservedBy in Labels));
  }

  async #exclusively(work: () => Promise<void>): Promise<void> {
    await this.#lock.run(work).catch((error: unknown) => this.#warn(error));
  }

  #warn(error: unknown): void {
    const { log, signal } = this.#options;
    if (!signal.aborted)
      log.warn("cannot keep sticky volumes from 'docker volume prune'", {
        error: messageOf(error),
      });
  }

  /** Mounts cannot change, so a new container takes over before the old one is removed. */
  async #mount(volumes: readonly string[]): Promise<void> {
    const { engine, signal } = this.#options;
    const name = toContainerName(volumes);
    const all = (await this.#listSleepers()).filter((it) => !isGuard(it));
    const own = all.find(({ Names }) => Names.includes(`/${name}`));
    const isCovered =
      volumes.length === 0 || own?.State === "running" || (await this.#start(name, volumes));
    for (const { Id, Mounts } of all.filter((it) => it !== own)) {
      // No container can be created on a full disk, where removing a volume must still work.
      if (isCovered || Mounts.some(({ Name = "" }) => this.#removing.has(Name)))
        await engine.removeContainer(Id, signal);
    }
    if (volumes.length === 0 && all.length > 0) await engine.removeImage(keeperName);
  }

  async #start(name: string, volumes: readonly string[]): Promise<boolean> {
    const { clock } = this.#options;
    this.#hasDeferred = this.#nodeId === undefined;
    if (this.#nodeId === undefined || clock.now() < this.#retryAt) return false;
    try {
      await this.#run(name, toKeeperConfig(name, volumes, this.#nodeId));
      return true;
    } catch (error) {
      this.#retryAt = clock.now() + retryDelayMs;
      this.#warn(error);
      return false;
    }
  }

  async #run(name: string, config: ContainerCreateOptions): Promise<void> {
    const { engine, signal } = this.#options;
    await ensureImage(engine, keeperName, signal);
    if ((await engine.findContainer(name, signal)) === undefined)
      await engine.createContainer(config);
    await engine.startContainer(name, signal);
  }

  async #root(): Promise<string> {
    return join((await this.#options.engine.setup()).DockerRootDir, "volumes");
  }

  async #flagPath(name: string): Promise<string> {
    return join(await this.#root(), name, "swarmkit-keep");
  }

  #isKept(name: string): Promise<boolean> {
    return this.#flagPath(name)
      .then(access)
      .then(
        () => true,
        () => false,
      );
  }
}

/** Nodes that share an engine arrive at the same name. */
function toContainerName(volumes: readonly string[]): string {
  const hash = createHash("sha256").update(volumes.join()).digest("hex");
  return `${keeperName}-${hash.slice(0, 12)}`;
}

function isGuard({ Names }: ContainerInfo): boolean {
  return Names.some((name) => name.endsWith(guardSuffix));
}

/** Packs the host's `sleep` and its libraries, which needs no registry and suits every architecture. */
export async function ensureImage(
  engine: Engine,
  name: string,
  signal: AbortSignal,
): Promise<void> {
  if ((await engine.findImage(name)) !== undefined) return;
  // ldd fails for a static program.
  const script = 'command -v sleep && { ldd "$(command -v sleep)" || true; }';
  const files = (await run("sh", ["-c", script], { signal })).stdout.match(/\/\S+/g) ?? [];
  const options = { encoding: "buffer", maxBuffer: imageBytesMax, signal } as const;
  const { stdout: archive } = await run("tar", ["-chf", "-", ...new Set(files)], options);
  await engine.importImage(name, archive, [
    `LABEL ${otherMarkers.volumeKeeper}=true`,
    `CMD ${JSON.stringify([files[0], String(2 ** 31 - 1)])}`,
  ]);
}

/** A volume that the engine has to create gets the `labels`. */
export function toKeeperConfig(
  name: string,
  volumes: readonly string[],
  nodeId: string,
  labels: Record<string, string> = {},
): ContainerCreateOptions {
  const Mounts = volumes.map(
    (Source): MountSettings => ({
      Type: "volume",
      Source,
      Target: `/volumes/${Source}`,
      ReadOnly: true,
      VolumeOptions: { NoCopy: true, Labels: labels, DriverConfig: { Name: "local", Options: {} } },
    }),
  );
  return {
    name,
    Image: keeperName,
    User: "65534:65534",
    // As process 1, `sleep` ignores SIGTERM, and would delay the engine's shutdown.
    StopSignal: "SIGKILL",
    // An older release could not release a volume. It takes this for an orphaned task, and removes it.
    Labels: {
      [taskLabels.mark]: "",
      [taskLabels.taskId]: "volumekeeper",
      [taskLabels.nodeId]: nodeId,
    },
    HostConfig: {
      Mounts,
      NetworkMode: "none",
      ReadonlyRootfs: true,
      CapDrop: ["ALL"],
      LogConfig: { Type: "none", Config: {} },
      // After a reboot, a prune can run before swarmd does.
      RestartPolicy: { Name: "always" },
    },
  };
}
