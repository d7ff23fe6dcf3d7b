// Has the cluster's volumes made, published to nodes, withdrawn and deleted by their storage plug-ins (swarmkit
// manager/csi). Pure: the shell makes the calls, and tells how each ended.
//
// Calls go by what is committed, so that no plug-in holds what the swarm never knew of, and by the newest state,
// so that nothing is done twice. A next leader makes the calls again that this one did not see the end of.
//
// Reads volumes, nodes and secrets; writes Volume.VolumeInfo and Volume.PublishStatus, and removes volumes.
import type { Node, NodeCSIInfo, Volume } from "@swarmkit/proto/types";
import { isEqual } from "../lib/equal.ts";
import { earliest, type Millis } from "../lib/time.ts";
import { isPluginNamed } from "../model/plugin-name.ts";
import { volumeRetryDelayMs } from "../model/volume-retry.ts";
import type { Batch, Commit, ReadView } from "../store/types.ts";
import { jobKey, jobsOf, type VolumeJob } from "./volume-jobs.ts";
import { type JobResult, writeResult } from "./volume-results.ts";

/** Calls at a time, to all plug-ins together. A volume has one at most, as plug-ins expect. */
export const volumeCallsMax = 16;

/** A call that the shell is to make, and to answer with `finished`. */
export interface VolumeCall {
  readonly job: VolumeJob;
  readonly volume: Volume;
  /** The node as the plug-in calls it. Undefined: not known; empty, when unpublishing: all nodes. */
  readonly pluginNodeId: string | undefined;
  /** Data of the volume's secrets by the plug-in's names for them. */
  readonly secrets: ReadonlyMap<string, Uint8Array>;
}

/** Committed and newest state, and the time. */
export interface VolumeWorld {
  readonly committed: ReadView;
  readonly store: Batch;
  readonly now: Millis;
}

interface Failure {
  readonly count: number;
  readonly retryAt: Millis;
}

/** Part of a leader; made anew at each leadership. */
export class VolumeManager {
  /** Volumes that may have something to be done. */
  readonly #open = new Set<string>();
  readonly #running = new Map<string, VolumeJob>();
  /** Failures of each open volume's jobs. */
  readonly #failures = new Map<string, Map<string, Failure>>();
  /** What each node's plug-ins call it; kept when the node goes, as volumes may have to be taken from it. */
  readonly #plugins = new Map<string, readonly NodeCSIInfo[]>();
  /** Undefined once that time has come. */
  #lockedUntil: Millis | undefined;

  /** Before `lockedUntil` volumes are only made: any other call could be undone by a late one of the last leader. */
  constructor(lockedUntil?: Millis) {
    this.#lockedUntil = lockedUntil;
  }

  start(world: VolumeWorld): readonly VolumeCall[] {
    for (const node of world.committed.find("node", { by: "all" })) this.#learnNode(node);
    for (const { id } of world.committed.find("volume", { by: "all" })) this.#open.add(id);
    return this.#advance(world);
  }

  handle({ events }: Commit, world: VolumeWorld): readonly VolumeCall[] {
    for (const event of events) {
      if (event.table === "volume") this.#open.add(event.object.id);
      else if (event.table !== "node") continue;
      else if (event.kind === "remove") this.#forgetNode(event.object.id, world);
      else this.#learnNode(event.object);
    }
    return this.#open.size === 0 ? [] : this.#advance(world);
  }

  finished(volumeId: string, result: JobResult, world: VolumeWorld): readonly VolumeCall[] {
    const job = this.#running.get(volumeId);
    this.#running.delete(volumeId);
    if (job === undefined) return [];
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

  tick(world: VolumeWorld): readonly VolumeCall[] {
    return this.#advance(world);
  }

  /** When something that failed is to be tried again, or what was held back may begin. */
  nextDeadline(): Millis | undefined {
    // Otherwise the next call waits for one to end.
    if (this.#running.size >= volumeCallsMax) return undefined;
    const failures = [...this.#failures].filter(([volumeId]) => !this.#running.has(volumeId));
    return earliest([
      this.#open.size > 0 ? this.#lockedUntil : undefined,
      ...failures.flatMap(([, calls]) => [...calls.values()].map(({ retryAt }) => retryAt)),
    ]);
  }

  /** A node that has other plug-ins than before may be what failures were about. */
  #learnNode({ id, description }: Node): void {
    const plugins = description?.csiInfo ?? [];
    if (isEqual(plugins, this.#plugins.get(id) ?? [])) return;
    this.#plugins.set(id, plugins);
    this.#failures.clear();
  }

  /** Once the node and all of its volumes are gone. */
  #forgetNode(nodeId: string, { store }: VolumeWorld): void {
    if (store.get("node", nodeId) !== undefined) return;
    const isNeeded = store
      .find("volume", { by: "all" })
      .some(({ publishStatus }) => publishStatus.some((status) => status.nodeId === nodeId));
    if (!isNeeded) this.#plugins.delete(nodeId);
  }

  #advance(world: VolumeWorld): readonly VolumeCall[] {
    if (world.now >= (this.#lockedUntil ?? 0)) this.#lockedUntil = undefined;
    const calls: VolumeCall[] = [];
    for (const id of this.#open) {
      if (this.#running.size >= volumeCallsMax) break;
      if (this.#running.has(id)) continue;
      const volume = world.store.get("volume", id);
      const job = this.#nextJob(id, volume, world);
      if (job === undefined || volume === undefined) continue;
      if (this.#lockedUntil !== undefined && job.kind !== "create") continue;
      this.#running.set(id, job);
      calls.push(this.#toCall(job, volume, world.store));
    }
    return calls;
  }

  #nextJob(
    id: string,
    newest: Volume | undefined,
    { committed, now }: VolumeWorld,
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
    // Nobody may remember a node that has left; where it is the last, "from all nodes" says the same.
    const isLast = job.kind === "unpublish" && publishStatus.length === 1;
    return { job, volume, secrets, pluginNodeId: known ?? (isLast ? "" : undefined) };
  }
}
