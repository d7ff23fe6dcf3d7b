// Chooses nodes for a group of equivalent tasks, one task at a time. Each placement preference splits the nodes by a
// label. A task goes to the branch with the fewest tasks of its service, and then to the node that the strategy picks
// there. Branches and nodes are kept in heaps, so a placement takes logarithmic time in the number of nodes.
import type { PlacementPreference } from "@swarmkit/proto/types";
import { Heap } from "../lib/heap.ts";
import { type LabelReader, toLabelReader } from "../model/spread-labels.ts";
import type { NodeInfo } from "./node-info.ts";
import { createPool, type NodePool, type PoolOptions } from "./node-pools.ts";

export interface PlacementOptions extends PoolOptions {
  readonly nodes: Iterable<NodeInfo>;
  readonly preferences: readonly PlacementPreference[];
}

/** The nodes that share a value for each label above this level. Nodes without the label are in the branch "". */
type Branch = { readonly label: string; taskCount: number } & (
  | { readonly branches: Heap<Branch> }
  | { readonly pool: NodePool }
);

export class PlacementTree {
  readonly #options: PlacementOptions;
  readonly #labels: readonly LabelReader[];
  readonly #root: Branch;

  constructor(options: PlacementOptions) {
    this.#options = options;
    this.#labels = options.preferences.flatMap(toLabelReader);
    this.#root = this.#build("", [...options.nodes], 0);
  }

  /** Returns the best node for the next task, or undefined if no node qualifies. Only `random` uses the seed. */
  next(seed = 0): NodeInfo | undefined {
    return this.#next(this.#root, seed);
  }

  /** Confirms that the task was assigned to the node that `next` returned, and that the node's totals include it. */
  confirm(): void {
    this.#confirm(this.#root);
  }

  #build(label: string, nodes: readonly NodeInfo[], depth: number): Branch {
    const { countTasks } = this.#options;
    const taskCount = nodes.reduce((sum, node) => sum + countTasks(node), 0);
    const readLabel = this.#labels[depth];
    if (readLabel === undefined)
      return { label, taskCount, pool: createPool(nodes, this.#options) };
    const byLabel = Map.groupBy(nodes, ({ node }) => readLabel(node));
    const branches = [...byLabel].map(([value, members]) => this.#build(value, members, depth + 1));
    return { label, taskCount, branches: new Heap(compareBranches, branches) };
  }

  #next(branch: Branch, seed: number): NodeInfo | undefined {
    if ("pool" in branch) return branch.pool.next(seed);
    for (;;) {
      const best = branch.branches.peek();
      if (best === undefined) return undefined;
      const node = this.#next(best, seed);
      if (node !== undefined) return node;
      // The branch is exhausted. No capacity is freed while a group is being placed.
      branch.branches.pop();
    }
  }

  #confirm(branch: Branch): void {
    branch.taskCount += 1;
    if ("pool" in branch) {
      branch.pool.confirm();
      return;
    }
    const used = branch.branches.peek();
    if (used !== undefined) this.#confirm(used);
    branch.branches.reorderTop();
  }
}

function compareBranches(left: Branch, right: Branch): number {
  if (left.taskCount !== right.taskCount) return left.taskCount - right.taskCount;
  return left.label < right.label ? -1 : 1;
}
