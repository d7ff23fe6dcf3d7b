// Chooses nodes for a group of equivalent tasks, one task at a time. Each placement preference splits the nodes by a
// label. A task goes to the branch with the fewest tasks of its service, and then to the best node in that branch.
// Branches and nodes are kept in heaps, so a placement takes logarithmic time in the number of nodes.
import type { PlacementPreference } from "@swarmkit/proto/types";
import { Heap } from "../lib/heap.ts";
import { type LabelReader, toLabelReader } from "../model/spread-labels.ts";
import type { Filter } from "./filter.ts";
import type { NodeInfo } from "./node-info.ts";

export interface PlacementOptions {
  readonly nodes: Iterable<NodeInfo>;
  /** Returns how many tasks of the service count toward spreading on a node. */
  readonly countTasks: (node: NodeInfo) => number;
  readonly preferences: readonly PlacementPreference[];
  readonly filters: readonly Filter[];
  /** Whether such tasks have recently failed too often on the node, which then ranks last. */
  readonly isFaulty: (node: NodeInfo) => boolean;
  /** Called once for each node that cannot take another task, with the index of the filter that it failed. */
  readonly onRejected: (node: NodeInfo, filterIndex: number) => void;
}

export class PlacementTree {
  readonly #options: PlacementOptions;
  readonly #labels: readonly LabelReader[];
  readonly #root: Branch;

  constructor(options: PlacementOptions) {
    this.#options = options;
    this.#labels = options.preferences.flatMap(toLabelReader);
    this.#root = this.#build("", [...options.nodes], 0);
  }

  /** Returns the best node for the next task, or undefined if no node qualifies. */
  next(): NodeInfo | undefined {
    return this.#next(this.#root);
  }

  /** Confirms that the task was assigned to the node that `next` returned, and that the node's totals include it. */
  confirm(): void {
    this.#confirm(this.#root);
  }

  #build(label: string, nodes: readonly NodeInfo[], depth: number): Branch {
    const { countTasks } = this.#options;
    const taskCount = nodes.reduce((sum, node) => sum + countTasks(node), 0);
    const readLabel = this.#labels[depth];
    if (readLabel === undefined) {
      const candidates = nodes.map((node) => this.#toCandidate(node));
      return { label, taskCount, candidates: new Heap(compareCandidates, candidates) };
    }
    const byLabel = Map.groupBy(nodes, ({ node }) => readLabel(node));
    const branches = [...byLabel].map(([value, members]) => this.#build(value, members, depth + 1));
    return { label, taskCount, branches: new Heap(compareBranches, branches) };
  }

  #toCandidate(node: NodeInfo): Candidate {
    return {
      node,
      isFaulty: this.#options.isFaulty(node),
      serviceTasks: this.#options.countTasks(node),
      allTasks: node.activeCount,
      hasPassedStatic: false,
    };
  }

  #next(branch: Branch): NodeInfo | undefined {
    if ("candidates" in branch) return this.#nextCandidate(branch.candidates);
    for (;;) {
      const best = branch.branches.peek();
      if (best === undefined) return undefined;
      const node = this.#next(best);
      if (node !== undefined) return node;
      // The branch is exhausted. No capacity is freed while a group is being placed.
      branch.branches.pop();
    }
  }

  #nextCandidate(candidates: Heap<Candidate>): NodeInfo | undefined {
    for (;;) {
      const best = candidates.peek();
      if (best === undefined) return undefined;
      const failing = this.#check(best);
      if (failing < 0) return best.node;
      candidates.pop();
      this.#options.onRejected(best.node, failing);
    }
  }

  #check(candidate: Candidate): number {
    const { filters } = this.#options;
    const failing = filters.findIndex(
      (filter) => !(candidate.hasPassedStatic && filter.isStatic) && !filter.passes(candidate.node),
    );
    candidate.hasPassedStatic = true;
    return failing;
  }

  #confirm(branch: Branch): void {
    branch.taskCount += 1;
    if ("branches" in branch) {
      const used = branch.branches.peek();
      if (used !== undefined) this.#confirm(used);
      branch.branches.reorderTop();
      return;
    }
    const used = branch.candidates.peek();
    if (used === undefined) return;
    used.serviceTasks += 1;
    used.allTasks += 1;
    branch.candidates.reorderTop();
  }
}

interface Candidate {
  readonly node: NodeInfo;
  readonly isFaulty: boolean;
  serviceTasks: number;
  allTasks: number;
  hasPassedStatic: boolean;
}

/** The nodes that share a value for each label above this level. Nodes without the label are in the branch "". */
type Branch = { readonly label: string; taskCount: number } & (
  | { readonly branches: Heap<Branch> }
  | { readonly candidates: Heap<Candidate> }
);

function compareCandidates(left: Candidate, right: Candidate): number {
  if (left.isFaulty !== right.isFaulty) return left.isFaulty ? 1 : -1;
  if (left.serviceTasks !== right.serviceTasks) return left.serviceTasks - right.serviceTasks;
  if (left.allTasks !== right.allTasks) return left.allTasks - right.allTasks;
  return left.node.id < right.node.id ? -1 : 1;
}

function compareBranches(left: Branch, right: Branch): number {
  if (left.taskCount !== right.taskCount) return left.taskCount - right.taskCount;
  return left.label < right.label ? -1 : 1;
}
