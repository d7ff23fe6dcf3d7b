import type { GenericResource, Node, Task } from "@swarmkit/proto/types";
import { isWanted } from "@swarmkit/spec";
import { addCount } from "../lib/keyed.ts";
import type { Millis } from "../lib/time.ts";
import { hostPorts } from "../model/networks/host-ports.ts";
import type { DeferredTasks } from "../store/steady-services.ts";
import type { NodeLoad } from "../store/task-totals.ts";
import { GenericLedger, type GenericRequest } from "./generic-resources.ts";

/** After this many recent failures, a node becomes the last choice for that service and spec version. */
export const failuresMax = 5;

/** How long a failure counts as recent. */
export const failureWindowMs: Millis = 5 * 60 * 1000;

/**
 * Maximum number of services whose failures are tracked per node. The least recently updated entry is evicted first.
 */
export const failureKeysMax = 256;

/** The resources that one task uses on its node. */
export interface TaskShare {
  readonly serviceId: string;
  /** True if the task is meant to run or complete. Such tasks count toward spreading and the per-node replica limit. */
  readonly isActive: boolean;
  readonly nanoCpus: number;
  readonly memoryBytes: number;
  readonly generic: readonly GenericResource[];
  readonly ports: readonly string[];
}

/** A node with running totals for its tasks, which are updated incrementally. */
export class NodeInfo {
  readonly id: string;
  #node: Node;
  readonly #shares = new Map<string, TaskShare>();
  readonly #activeByService = new Map<string, number>();
  readonly #ports = new Map<string, number>();
  readonly #generic = new GenericLedger();
  /** When each recent failure stops counting, oldest first, by `failureKey`. */
  readonly #failures = new Map<string, readonly Millis[]>();
  #activeCount = 0;
  #nanoCpusReserved = 0;
  #memoryBytesReserved = 0;
  /** Itemizes the assumed tasks on demand. */
  #deferred: DeferredTasks | undefined;

  constructor(node: Node) {
    this.id = node.id;
    this.#node = node;
    this.describe(node);
  }

  get node(): Node {
    return this.#node;
  }

  /** The number of active tasks across all services. */
  get activeCount(): number {
    return this.#activeCount;
  }

  get nanoCpusAvailable(): number {
    return (this.#node.description?.resources?.nanoCpus ?? 0) - this.#nanoCpusReserved;
  }

  get memoryBytesAvailable(): number {
    return (this.#node.description?.resources?.memoryBytes ?? 0) - this.#memoryBytesReserved;
  }

  activeCountOf(serviceId: string): number {
    this.#deferred?.readService(serviceId);
    return this.#activeByService.get(serviceId) ?? 0;
  }

  activeCountAmong(serviceIds: ReadonlySet<string>): number {
    let count = 0;
    this.#deferred?.readServices(serviceIds);
    if (serviceIds.size <= this.#activeByService.size) {
      for (const id of serviceIds) count += this.activeCountOf(id);
    } else {
      for (const [id, tasks] of this.#activeByService) if (serviceIds.has(id)) count += tasks;
    }
    return count;
  }

  /** The larger of the reserved shares of the node's CPUs and memory, from 0 to 1. */
  get reservedShare(): number {
    const { memoryBytes = 0, nanoCpus = 0 } = this.#node.description?.resources ?? {};
    return Math.max(
      this.#nanoCpusReserved / (nanoCpus || 1),
      this.#memoryBytesReserved / (memoryBytes || 1),
    );
  }

  /** Returns the resources of one of the service's active tasks. */
  findShareOf(serviceId: string): TaskShare | undefined {
    if (this.activeCountOf(serviceId) === 0) return undefined;
    return [...this.#shares.values()].find(
      (share) => share.isActive && share.serviceId === serviceId,
    );
  }

  has(taskId: string): boolean {
    this.#deferred?.readTask(taskId);
    return this.#shares.has(taskId);
  }

  usesPort(key: string): boolean {
    return this.#ports.has(key);
  }

  /** Counts a port that something outside the swarm uses. */
  holdPort(key: string): void {
    addCount(this.#ports, key, 1);
  }

  hasEnoughGeneric(request: GenericRequest): boolean {
    return this.#generic.hasEnough(request);
  }

  chooseGeneric(request: GenericRequest): readonly GenericResource[] {
    return this.#generic.choose(request);
  }

  describe(node: Node): void {
    this.#node = node;
    this.#generic.describe(node.description?.resources?.generic ?? []);
  }

  /** Adds running tasks to the totals without reading them. */
  assume(load: NodeLoad | undefined, deferred?: DeferredTasks): void {
    if (load === undefined) return;
    this.#deferred = deferred;
    this.#nanoCpusReserved += load.nanoCpus;
    this.#memoryBytesReserved += load.memoryBytes;
    this.#activeCount += load.taskCount;
  }

  /** Records the share of an assumed task. */
  itemize(task: Task): void {
    this.#shares.set(task.id, toShare(task));
    addCount(this.#activeByService, task.serviceId, 1);
  }

  /** Adds or updates a task in the totals. Returns true if that freed capacity. */
  put(task: Task): boolean {
    const old = this.#shares.get(task.id);
    const isActive = isWanted(task);
    // A task's spec is immutable, and its resources are fixed when it is assigned.
    if (old !== undefined && old.isActive === isActive) return false;
    const share = old === undefined ? toShare(task) : { ...old, isActive };
    if (old !== undefined) this.#count(old, -1);
    this.#shares.set(task.id, share);
    this.#count(share, 1);
    return old?.isActive === true;
  }

  /** Counts a task as active, even if it has stopped, until the returned function is called. */
  keep(task: Task): () => void {
    this.#deferred?.readService(task.serviceId);
    const known = this.#shares.get(task.id);
    const kept = { ...toShare(task), isActive: true };
    if (known !== undefined) this.#count(known, -1);
    this.#count(kept, 1);
    return () => {
      this.#count(kept, -1);
      if (known !== undefined) this.#count(known, 1);
    };
  }

  /** Removes a task from the totals. Returns true if it was present. */
  delete(taskId: string): boolean {
    const share = this.#shares.get(taskId);
    if (share === undefined) return false;
    this.#shares.delete(taskId);
    this.#count(share, -1);
    return true;
  }

  recordFailure(key: string, now: Millis): void {
    const times = this.#failures.get(key) ?? [];
    this.#setFailures(key, [...times, now + failureWindowMs].slice(-failuresMax));
  }

  /** Makes the node faulty for these tasks at once. */
  avoid(key: string, until: Millis): void {
    this.#setFailures(key, new Array<Millis>(failuresMax).fill(until));
  }

  #setFailures(key: string, times: readonly Millis[]): void {
    this.#failures.delete(key);
    this.#failures.set(key, times);
    if (this.#failures.size <= failureKeysMax) return;
    for (const oldest of this.#failures.keys()) {
      this.#failures.delete(oldest);
      return;
    }
  }

  /** Whether tasks of this service and spec version have recently failed too often on this node. */
  isFaulty(key: string, now: Millis): boolean {
    const times = this.#failures.get(key);
    const first = times?.[0];
    if (times === undefined || first === undefined) return false;
    return times.length >= failuresMax && now < first;
  }

  #count(share: TaskShare, sign: 1 | -1): void {
    this.#nanoCpusReserved += sign * share.nanoCpus;
    this.#memoryBytesReserved += sign * share.memoryBytes;
    if (sign === 1) this.#generic.hold(share.generic);
    else this.#generic.release(share.generic);
    for (const port of share.ports) addCount(this.#ports, port, sign);
    if (!share.isActive) return;
    this.#activeCount += sign;
    addCount(this.#activeByService, share.serviceId, sign);
  }
}

function toShare(task: Task): TaskShare {
  const reservations = task.spec.resources?.reservations;
  return {
    serviceId: task.serviceId,
    isActive: isWanted(task),
    nanoCpus: reservations?.nanoCpus ?? 0,
    memoryBytes: reservations?.memoryBytes ?? 0,
    generic: task.assignedGenericResources,
    ports: hostPorts(task),
  };
}
