// Drives storage plugins to create, publish, unpublish and delete cluster volumes (swarmkit manager/csi). The shell
// makes the calls and reports their results.
//
// A call is made only if both the committed state and the latest state require it. The first condition ensures that a
// plugin never holds a volume unknown to the swarm, and the second avoids duplicate calls. A new leader repeats any
// calls whose results were not recorded.
//
// Reads volumes, nodes and secrets. Writes Volume.VolumeInfo and Volume.PublishStatus, and removes volumes.
import type { Node, NodeCSIInfo, Volume } from "@swarmkit/proto/types";
import { isEqual } from "../lib/equal.ts";
import { earliest, type Millis } from "../lib/time.ts";
import { isPluginNamed } from "../model/plugin-name.ts";
import { volumeRetryDelayMs } from "../model/volume-retry.ts";
import { isDrill } from "../records/drill.ts";
import type { JobPlanner, JobWorld } from "../store/job-planner.ts";
import type { Commit, ReadView, StoreEvent } from "../store/types.ts";
import { jobKey, jobsOf, type VolumeJob } from "./volume-jobs.ts";
import { type JobResult, writeResult } from "./volume-results.ts";

/** Maximum number of concurrent calls across all plugins. Each volume has at most one in flight, as plugins expect. */
export const volumeCallsMax = 16;

/**
 * How long a new leader waits before calling plugins, which cannot distinguish a deposed leader's calls from its
 * successor's. A partitioned leader steps down and cancels its calls within two election timeouts. This is the
 * lock-delay from Burrows, "The Chubby lock service", §2.4.
 */
export const lockDelayMs: Millis = 2_000;

/** A plugin call for the shell to make. The shell reports the result with `finished`. */
export interface VolumeCall {
  readonly job: VolumeJob;
  readonly volume: Volume;
  /** The plugin's ID for the node, or undefined if unknown. When unpublishing, an empty string means all nodes. */
  readonly pluginNodeId: string | undefined;
  /** The data of the volume's secrets, keyed by the names that the plugin expects. */
  readonly secrets: ReadonlyMap<string, Uint8Array>;
}

interface Failure {
  readonly count: number;
  readonly retryAt: Millis;
}

/** Runs on the leader. A new instance is created for each leadership term. */
export class VolumeManager implements JobPlanner<VolumeCall, JobResult> {
  /** Volumes that may have pending work. */
  readonly #open = new Set<string>();
  readonly #running = new Set<string>();
  /** The failures of each open volume's jobs. */
  readonly #failures = new Map<string, Map<string, Failure>>();
  /**
   * Each node's plugin-specific IDs. They are kept after the node is removed, because volumes may still need
   * unpublishing.
   */
  readonly #plugins = new Map<string, readonly NodeCSIInfo[]>();
  /** Cleared once the lock-delay has passed. */
  #lockedUntil: Millis | undefined;

  /**
   * Until `lockedUntil`, only `create` calls are made. Any other call could be undone by a late call from the previous
   * leader.
   */
  constructor(lockedUntil?: Millis) {
    this.#lockedUntil = lockedUntil;
  }

  concerns({ table }: StoreEvent): boolean {
    return table === "volume" || table === "node";
  }

  start(world: JobWorld): readonly VolumeCall[] {
    for (const node of world.committed.find("node", { by: "all" })) this.#learnNode(node);
    for (const { id } of world.committed.find("volume", { by: "all" })) this.#open.add(id);
    return this.#advance(world);
  }

  handle({ events }: Commit, world: JobWorld): readonly VolumeCall[] {
    for (const event of events) {
      if (event.table === "volume") this.#open.add(event.object.id);
      else if (event.table !== "node") continue;
      else if (event.kind === "remove") this.#forgetNode(event.object.id, world);
      else this.#learnNode(event.object);
    }
    return this.#open.size === 0 ? [] : this.#advance(world);
  }

  finished({ job, volume }: VolumeCall, result: JobResult, world: JobWorld): readonly VolumeCall[] {
    const volumeId = volume.id;
    this.#running.delete(volumeId);
    const failures = this.#failures.get(volumeId) ?? new Map<string, Failure>();
    if (result.ok) {
      failures.delete(jobKey(job));
    } else {
      const count = (failures.get(jobKey(job))?.count ?? 0) + 1;
      const retryAt = world.now + volumeRetryDelayMs(count);
      this.#failures.set(volumeId, failures.set(jobKey(job), { count, retryAt }));
    }
    writeResult(volumeId, job, result, world.store);
    if (job.kind === "unpublish") this.#forgetNode(job.nodeId, world);
    return this.#advance(world);
  }

  tick(world: JobWorld): readonly VolumeCall[] {
    return this.#advance(world);
  }

  /** When a failed job is due for a retry, or the lock-delay ends. */
  nextDeadline(): Millis | undefined {
    // At the concurrency limit, the next call starts when another one finishes.
    if (this.#running.size >= volumeCallsMax) return undefined;
    const failures = [...this.#failures].filter(([volumeId]) => !this.#running.has(volumeId));
    return earliest([
      this.#open.size > 0 ? this.#lockedUntil : undefined,
      ...failures.flatMap(([, calls]) => [...calls.values()].map(({ retryAt }) => retryAt)),
    ]);
  }

  /** Records a node's plugins. A change resets all retry backoffs, since it may have fixed the failures. */
  #learnNode({ id, description }: Node): void {
    const plugins = description?.csiInfo ?? [];
    if (isEqual(plugins, this.#plugins.get(id) ?? [])) return;
    this.#plugins.set(id, plugins);
    this.#failures.clear();
  }

  /** Drops a node's plugin IDs once the node is removed and no volume is published to it. */
  #forgetNode(nodeId: string, { store }: JobWorld): void {
    if (store.get("node", nodeId) !== undefined) return;
    const isNeeded = store
      .find("volume", { by: "all" })
      .some(({ publishStatus }) => publishStatus.some((status) => status.nodeId === nodeId));
    if (!isNeeded) this.#plugins.delete(nodeId);
  }

  #advance(world: JobWorld): readonly VolumeCall[] {
    if (world.now >= (this.#lockedUntil ?? 0)) this.#lockedUntil = undefined;
    // A drill's volumes are those of production.
    if (isDrill(world.store)) this.#open.clear();
    const calls: VolumeCall[] = [];
    for (const id of this.#open) {
      if (this.#running.size >= volumeCallsMax) break;
      if (this.#running.has(id)) continue;
      const volume = world.store.get("volume", id);
      const job = this.#nextJob(id, volume, world);
      if (job === undefined || volume === undefined) continue;
      if (this.#lockedUntil !== undefined && job.kind !== "create") continue;
      this.#running.add(id);
      calls.push(this.#toCall(job, volume, world.store));
    }
    return calls;
  }

  #nextJob(
    id: string,
    newest: Volume | undefined,
    { committed, now }: JobWorld,
  ): VolumeJob | undefined {
    const volume = committed.get("volume", id);
    const committedJobs = volume === undefined ? [] : jobsOf(volume);
    if (committedJobs.length === 0) {
      this.#open.delete(id);
      this.#failures.delete(id);
      return undefined;
    }
    const wanted = new Set((newest === undefined ? [] : jobsOf(newest)).map(jobKey));
    const jobs = committedJobs.filter((job) => wanted.has(jobKey(job)));
    const failures = this.#failures.get(id) ?? new Map<string, Failure>();
    for (const key of [...failures.keys()]) {
      if (!jobs.some((job) => jobKey(job) === key)) failures.delete(key);
    }
    return jobs.find((job) => (failures.get(jobKey(job))?.retryAt ?? 0) <= now);
  }

  #toCall(job: VolumeJob, volume: Volume, view: ReadView): VolumeCall {
    const { spec, publishStatus } = volume;
    const secrets = new Map<string, Uint8Array>();
    for (const { key, secret } of spec.secrets) {
      const data = view.get("secret", secret)?.spec.data;
      if (data !== undefined) secrets.set(key, data);
    }
    const plugins = this.#plugins.get(job.nodeId) ?? [];
    const driver = spec.driver?.name ?? "";
    const known = plugins.find(({ pluginName }) => isPluginNamed(pluginName, driver))?.nodeId;
    // A removed node's plugin ID may be unknown. If it is the last node, unpublishing from all nodes is equivalent.
    const isLast = job.kind === "unpublish" && publishStatus.length === 1;
    return { job, volume, secrets, pluginNodeId: known ?? (isLast ? "" : undefined) };
  }
}
