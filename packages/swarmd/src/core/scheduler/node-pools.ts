// The nodes of one zone, from which a strategy draws a node for each task of a group.
import type { Strategy } from "@swarmkit/spec/placement";
import { Heap } from "../lib/heap.ts";
import { createPrng } from "../lib/prng.ts";
import type { Filter } from "./filter.ts";
import type { NodeInfo } from "./node-info.ts";

export interface PoolOptions {
  readonly strategy?: Strategy;
  /** Returns how many tasks of the service count toward spreading on a node. */
  readonly countTasks: (node: NodeInfo) => number;
  readonly filters: readonly Filter[];
  /** Whether such tasks have recently failed too often on the node, which then ranks last. */
  readonly isFaulty: (node: NodeInfo) => boolean;
  /** Called once for each node that cannot take another task, with the index of the filter that it failed. */
  readonly onRejected: (node: NodeInfo, filterIndex: number) => void;
}

export interface NodePool {
  /** Returns undefined once every node has been rejected. */
  next(seed: number): NodeInfo | undefined;
  /** Called when a task has been assigned to the node that `next` returned. */
  confirm(): void;
}

export function createPool(nodes: readonly NodeInfo[], options: PoolOptions): NodePool {
  return options.strategy === "random"
    ? new RandomPool(nodes, options)
    : new RankedPool(nodes, options);
}

interface Candidate {
  readonly node: NodeInfo;
  readonly isFaulty: boolean;
  /** Always 0 unless the strategy is binpack. */
  reservedShare: number;
  serviceTasks: number;
  allTasks: number;
  hasPassedStatic: boolean;
}

class RankedPool implements NodePool {
  readonly #options: PoolOptions;
  readonly #candidates: Heap<Candidate>;

  constructor(nodes: readonly NodeInfo[], options: PoolOptions) {
    this.#options = options;
    const candidates = nodes.map((node) => ({
      node,
      isFaulty: options.isFaulty(node),
      reservedShare: options.strategy === "binpack" ? node.reservedShare : 0,
      serviceTasks: options.countTasks(node),
      allTasks: node.activeCount,
      hasPassedStatic: false,
    }));
    this.#candidates = new Heap(compareCandidates, candidates);
  }

  next(): NodeInfo | undefined {
    const { filters, onRejected } = this.#options;
    for (;;) {
      const best = this.#candidates.peek();
      if (best === undefined) return undefined;
      const failing = filters.findIndex(
        (filter) => !(best.hasPassedStatic && filter.isStatic) && !filter.passes(best.node),
      );
      best.hasPassedStatic = true;
      if (failing < 0) return best.node;
      this.#candidates.pop();
      onRejected(best.node, failing);
    }
  }

  confirm(): void {
    const used = this.#candidates.peek();
    if (used === undefined) return;
    if (this.#options.strategy === "binpack") used.reservedShare = used.node.reservedShare;
    used.serviceTasks += 1;
    used.allTasks += 1;
    this.#candidates.reorderTop();
  }
}

function compareCandidates(left: Candidate, right: Candidate): number {
  if (left.isFaulty !== right.isFaulty) return left.isFaulty ? 1 : -1;
  if (left.reservedShare !== right.reservedShare) return right.reservedShare - left.reservedShare;
  if (left.serviceTasks !== right.serviceTasks) return left.serviceTasks - right.serviceTasks;
  if (left.allTasks !== right.allTasks) return left.allTasks - right.allTasks;
  return left.node.id < right.node.id ? -1 : 1;
}

/** The caller excludes faulty nodes for as long as others remain. */
class RandomPool implements NodePool {
  readonly #options: PoolOptions;
  readonly #nodes: NodeInfo[];

  constructor(nodes: readonly NodeInfo[], options: PoolOptions) {
    this.#options = options;
    this.#nodes = nodes
      .filter((node) => this.#check(node))
      .sort((left, right) => (left.id < right.id ? -1 : 1));
  }

  next(seed: number): NodeInfo | undefined {
    const prng = createPrng(seed);
    for (;;) {
      const position = Math.floor(prng() * this.#nodes.length);
      const node = this.#nodes[position];
      if (node === undefined || this.#check(node)) return node;
      this.#nodes.splice(position, 1);
    }
  }

  confirm(): void {}

  #check(node: NodeInfo): boolean {
    const failing = this.#options.filters.findIndex((filter) => !filter.passes(node));
    if (failing >= 0) this.#options.onRejected(node, failing);
    return failing < 0;
  }
}
