// The volumes of this node's engine, as directories. Data always arrives in a staging volume, which then takes the
// place of the real one, so an interrupted transfer never leaves a partial volume.
import { randomBytes } from "node:crypto";
import { mkdir, opendir, rename, stat } from "node:fs/promises";
import { dirname } from "node:path";
import { otherMarkers, readLabel } from "@swarmkit/spec/labels";
import { syncDirectory } from "../../base/atomic-file.ts";
import type { VolumeEngine } from "../executor/volume-engine.ts";
import { VolumeError } from "./volume-error.ts";

export class LocalVolumes {
  readonly #engine: VolumeEngine;
  /** Removes a move's staging volume in the background, once the move is over. */
  readonly sweepAfterMove: (staging: string) => void;

  constructor(engine: VolumeEngine, sweepAfterMove: (staging: string) => void) {
    this.sweepAfterMove = sweepAfterMove;
    this.#engine = engine;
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
    const parent = await stat(dirname(directory)).catch(() => undefined);
    if (parent === undefined) {
      const remedy = "run swarmd as root, with the engine's data directory at the same path";
      throw new VolumeError(500, `swarmd cannot access ${directory}; ${remedy}`);
    }
    // The host may have crashed between the two renames of `activate`.
    await mkdir(directory, { recursive: true });
    return directory;
  }

  /** Returns the directory of a staging volume. No other volume can be written to. */
  async locateStaging(name: string, signal: AbortSignal): Promise<string> {
    const volume = await this.#engine.findVolume(name, signal);
    if (readLabel(volume?.Labels ?? undefined, otherMarkers.stagingFor) === undefined) {
      throw new VolumeError(404, `staging volume ${name} does not exist`);
    }
    return await this.locate(name, signal);
  }

  /** Creates an empty staging volume, and removes those that interrupted transfers have left. Returns its name. */
  async stage(name: string, signal: AbortSignal): Promise<string> {
    await this.unstage(name, signal);
    const Name = `${name}.incoming-${randomBytes(4).toString("hex")}`;
    await this.#engine.createVolume({ Name, Labels: { [otherMarkers.stagingFor]: name } }, signal);
    return Name;
  }

  /** Removes the staging volumes of one volume, or of all. */
  async unstage(name: string | undefined, signal?: AbortSignal): Promise<void> {
    const names = await this.#engine.listVolumes(name ?? "", signal);
    for (const staging of names.filter((other) => other.includes(".incoming-"))) {
      const volume = await this.#engine.findVolume(staging, signal);
      const stagedFor = readLabel(volume?.Labels ?? undefined, otherMarkers.stagingFor);
      if (stagedFor === undefined || stagedFor !== (name ?? stagedFor)) continue;
      await this.#engine.removeVolume(staging, signal);
    }
  }

  /** Whether the volume exists and has any files. */
  async hasData(name: string, signal: AbortSignal): Promise<boolean> {
    if ((await this.#engine.findVolume(name, signal)) === undefined) return false;
    const directory = await opendir(await this.locate(name, signal));
    return await directory
      .read()
      .then(Boolean)
      .finally(() => directory.close());
  }

  /** Throws if a running container has the volume mounted. */
  async checkUnused(name: string, access: "write" | "any", signal: AbortSignal): Promise<void> {
    const containers = await this.#engine.listContainers([], signal);
    for (const { Id, Names, Mounts } of containers) {
      if (!Mounts.some(({ Name, RW }) => Name === name && (RW || access === "any"))) continue;
      // The list keeps a container's old state if the engine could not save the new one, as on a full disk.
      if (!(await this.#engine.findContainer(Id, signal))?.State.Running) continue;
      const container = Names[0]?.slice(1) ?? Id;
      throw new VolumeError(409, `volume ${name} is in use by container ${container}`);
    }
  }

  /**
   * Gives the volume the staged data, creating it if necessary. Data that it already has is kept in a new volume, whose
   * name is returned.
   */
  async activate(name: string, staging: string, signal: AbortSignal): Promise<string | undefined> {
    const staged = await this.locateStaging(staging, signal);
    if ((await this.#engine.findVolume(name, signal)) === undefined) {
      await this.#engine.createVolume({ Name: name }, signal);
    }
    const directory = await this.locate(name, signal);
    await this.checkUnused(name, "any", signal);
    const kept = (await this.hasData(name, signal))
      ? staging.replace(/\.incoming-(?=\w+$)/, ".replaced-")
      : undefined;
    if (kept !== undefined) {
      await this.#engine.createVolume({ Name: kept }, signal);
      const keptDirectory = await this.locate(kept, signal);
      await rename(directory, keptDirectory);
      await syncDirectory(dirname(keptDirectory));
    }
    // Renaming replaces an empty directory atomically.
    await rename(staged, directory);
    await syncDirectory(dirname(directory));
    await mkdir(staged);
    await this.#engine.removeVolume(staging);
    return kept;
  }

  /** The offset of container user IDs on this host, which two nodes must share to exchange files. */
  async idShift(): Promise<string> {
    // With `userns-remap`, the engine names its data directory `UID.GID`.
    return /\/(\d+\.\d+)\/?$/.exec((await this.#engine.setup()).DockerRootDir)?.[1] ?? "0.0";
  }
}
