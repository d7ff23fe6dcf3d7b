// Simulated shared storage behind the CSI plugins: disks are created, attached to nodes and mounted. It holds the
// actual state and reports a violation if a disk is detached or deleted while in use.

import { getCodec } from "../../../packages/proto/src/index.ts";
import type { VolumeCall } from "../../../packages/swarmd/src/core/csi/volume-manager.ts";
import type { JobResult } from "../../../packages/swarmd/src/core/csi/volume-results.ts";
import { isForManyNodes } from "../../../packages/swarmd/src/core/model/storage-access.ts";
import type { EventTarget } from "../engine/event-queue.ts";
import type { Random } from "../engine/random.ts";
import { Violation, type World } from "../engine/world.ts";
import type { JobRun } from "./job-host.ts";

/** The plugin name. */
export const storageDriver = "disks";

/** A call in flight from a leader to its plugin. */
export interface StorageCall {
  readonly call: VolumeCall;
  readonly run: JobRun<JobResult>;
}

interface Disk {
  readonly isForMany: boolean;
  readonly attached: Set<string>;
  readonly mounted: Set<string>;
}

const refused = { ok: false, message: "the storage does not answer" } as const;

export class Storage implements EventTarget {
  readonly name = "storage";
  readonly epoch = 0;
  readonly pausedUntilMs = 0;
  /** The fraction of calls that fail, from 0 to 1. Half of the failed controller calls still take effect. */
  failureShare = 0;
  readonly #world: World;
  readonly #random: Random;
  /** Disks by swarm volume ID. */
  readonly #disks = new Map<string, Disk>();

  constructor(world: World, random: Random) {
    this.#world = world;
    this.#random = random;
  }

  ask(call: StorageCall): void {
    this.#world.post(this.#random.between(1, 400), this, "call", call);
  }

  handle(kind: string, first: unknown): boolean {
    const { call, run } = first as StorageCall;
    if (kind !== "call" || run.isCanceled) return false;
    const result = this.#answer(call);
    run.finish(1, () => result);
    return true;
  }

  /** Returns the duration of a node plugin call. */
  mountMs(): number {
    return this.#random.between(1, 200);
  }

  /** Mounts a disk that is attached to the node. */
  mount(volumeId: string, nodeId: string): boolean {
    const disk = this.#disks.get(volumeId);
    if (disk?.attached.has(nodeId) !== true || this.#fails()) return false;
    disk.mounted.add(nodeId);
    return true;
  }

  unmount(volumeId: string, nodeId: string): boolean {
    if (this.#fails()) return false;
    this.#disks.get(volumeId)?.mounted.delete(nodeId);
    return true;
  }

  isMounted(volumeId: string, nodeId: string): boolean {
    return this.#disks.get(volumeId)?.mounted.has(nodeId) === true;
  }

  /** Drops all of a node's mounts after a power failure. */
  loseMounts(nodeId: string): void {
    for (const { mounted } of this.#disks.values()) mounted.delete(nodeId);
  }

  /** Returns the volume ID of any disk that still exists. */
  findDisk(): string | undefined {
    return [...this.#disks.keys()][0];
  }

  #answer(call: VolumeCall): JobResult {
    const isFailure = this.#fails();
    if (isFailure && this.#random.chance(0.5)) return refused;
    const result = this.#obey(call);
    return isFailure ? refused : result;
  }

  #obey({ job, volume, pluginNodeId }: VolumeCall): JobResult {
    const disk = this.#disks.get(volume.id);
    const volumeInfo = getCodec("VolumeInfo").create({ volumeId: `disk of ${volume.id}` });
    switch (job.kind) {
      case "create": {
        const { accessMode } = volume.spec;
        const isForMany = accessMode !== undefined && isForManyNodes(accessMode);
        const made = { isForMany, attached: new Set<string>(), mounted: new Set<string>() };
        if (disk === undefined) this.#disks.set(volume.id, made);
        return { ok: true, volumeInfo };
      }
      case "delete":
        if (disk !== undefined && disk.attached.size > 0) {
          fail(`${volume.id} is deleted while ${[...disk.attached]} has it`);
        }
        this.#disks.delete(volume.id);
        return { ok: true };
      case "publish":
        return attach(disk, pluginNodeId);
      case "unpublish":
        for (const nodeId of pluginNodeId === "" ? (disk?.attached ?? []) : [pluginNodeId ?? ""]) {
          if (disk?.mounted.has(nodeId)) fail(`${volume.id} is taken from ${nodeId}, which has it`);
          disk?.attached.delete(nodeId);
        }
        return { ok: true };
    }
  }

  #fails(): boolean {
    return this.#random.chance(this.failureShare);
  }
}

function attach(disk: Disk | undefined, nodeId: string | undefined): JobResult {
  if (disk === undefined || nodeId === undefined) return { ok: false, message: "not found" };
  const other = [...disk.attached].find((attached) => attached !== nodeId);
  if (other !== undefined && !disk.isForMany) return { ok: false, message: `${other} has it` };
  disk.attached.add(nodeId);
  return { ok: true };
}

function fail(message: string): never {
  throw new Violation("volumes stay with who has them", message);
}
