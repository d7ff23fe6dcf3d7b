import type { Task } from "@swarmkit/proto/types";
import { drainedFrom } from "@swarmkit/spec/clusters";
import { formatNoNode } from "@swarmkit/spec/placement";
import { ownerIdOf } from "@swarmkit/spec/releases";
import type { Millis } from "../lib/time.ts";
import { clusterMounts } from "../model/volume-sources.ts";
import type { ReadView } from "../store/types.ts";
import { explainFailures, type Filter, judge, toVerdict, type Verdict } from "./filter.ts";
import { directoryFilters, releaseFilters } from "./filters.ts";
import type { NodeInfo } from "./node-info.ts";
import { drainFilters } from "./rules/member-spread.ts";
import {
  findLeavingNodes,
  noRules,
  type ServiceRules,
  selectFilters,
} from "./rules/placement-rules.ts";
import { WaitingTasks } from "./waiting-tasks.ts";

/** Minimum interval between updates to a pending task's explanation. */
const explanationIntervalMs: Millis = 1000;

/** The interval is at least this much per pending task, so that flapping nodes cannot cause a storm of writes. */
const explanationMsPerTask: Millis = 1;

/** A node that cannot take another task, and the index of the filter that it failed. */
export interface Rejection {
  readonly node: NodeInfo;
  readonly position: number;
}

/** Returns the key that groups equivalent tasks, which share a service and a spec version. */
export function groupKey(task: Task): string {
  // Without a spec version, tasks cannot be assumed to be equivalent.
  if (task.specVersion === undefined) return uniqueKey(task);
  return `${task.serviceId} ${task.specVersion.index}`;
}

/** Tasks with the same key learn from each other's failures. Each run of a cron job is a service of its own. */
export function failureKey(task: Task): string {
  return ownerIdOf({ annotations: task.serviceAnnotations }) ?? groupKey(task);
}

/** The key of a group with only this task. */
export function uniqueKey({ id }: Task): string {
  return `task ${id}`;
}

/**
 * The pending tasks of one service and spec version. A blocked group remembers why each node was rejected, so that a
 * change to one node requires rechecking only that node.
 */
export class TaskGroup {
  readonly key: string;
  /** A representative task. All tasks in the group have the same requirements. */
  readonly sample: Task;
  /** The filters that follow from the tasks' spec alone. */
  readonly #ownFilters: readonly Filter[];
  #filters: readonly Filter[];
  #softFilters: readonly Filter[] = [];
  #rules = noRules;
  /** If true, a volume change may make any node suitable. */
  readonly needsVolumes: boolean;
  readonly tasks: WaitingTasks = new WaitingTasks();
  /** The reason why each node was rejected. Undefined until all nodes have been tried. */
  #verdicts: Map<string, Verdict> | undefined;
  #explanation = "";
  #explainedAt: Millis | undefined;
  /** True if some tasks have not been given any explanation yet. */
  #hasNewcomers = false;

  constructor(key: string, sample: Task, filters: readonly Filter[]) {
    this.key = key;
    this.sample = sample;
    this.#ownFilters = filters;
    this.#filters = filters;
    this.needsVolumes = clusterMounts(sample).length > 0;
  }

  /** Includes the hard rules. */
  get filters(): readonly Filter[] {
    return this.#filters;
  }

  get softFilters(): readonly Filter[] {
    return this.#softFilters;
  }

  get rules(): ServiceRules {
    return this.#rules;
  }

  /** Rules count other tasks, so they are rebuilt for each attempt on all nodes. */
  setRules(rules: ServiceRules, view: ReadView): void {
    // The sample of a shared group may have been placed long ago, and its slot says nothing about the others.
    const isAlone = rules.filters.length > 0 && this.key === uniqueKey(this.sample);
    const leaving = isAlone ? findLeavingNodes(this.sample, view) : [];
    this.#rules = rules;
    const own = [
      ...this.#ownFilters,
      ...directoryFilters(this.sample, view),
      ...releaseFilters(this.sample, view),
      ...drainFilters(this.sample, view),
    ];
    this.#filters = [...own, ...selectFilters(rules, false, leaving)];
    this.#softFilters = selectFilters(rules, true, leaving);
  }

  /** Whether nodes that have not changed may have become suitable. A drained member's filter depends on all nodes. */
  isOutdatedBy(shiftedIds: ReadonlySet<string>, haveVolumesChanged: boolean): boolean {
    if (this.needsVolumes && haveVolumesChanged) return true;
    if (drainedFrom(this.sample) !== undefined) return true;
    return [...shiftedIds].some((id) => this.#rules.countedIds.has(id));
  }

  get isBlocked(): boolean {
    return this.#verdicts !== undefined;
  }

  /** Why no node can run the tasks, for `status.err`. */
  get explanation(): string {
    return this.#explanation;
  }

  add(task: Task): void {
    this.tasks.add(task);
    this.#hasNewcomers = true;
  }

  /**
   * When the explanation may next be written: immediately the first time, and then rate-limited, since each task needs
   * a write.
   */
  get explainAt(): Millis {
    if (this.#explainedAt === undefined) return Number.NEGATIVE_INFINITY;
    const waitMs = this.#hasNewcomers ? 0 : this.tasks.size * explanationMsPerTask;
    return this.#explainedAt + Math.max(explanationIntervalMs, waitMs);
  }

  markExplained(now: Millis): void {
    this.#explainedAt = now;
    this.#hasNewcomers = false;
  }

  /** Marks the group as blocked. `rejected` must list every node, with the filter that it failed. */
  block(rejected: readonly Rejection[]): void {
    this.#verdicts = new Map(
      rejected.map(({ node, position }) => [node.id, toVerdict(this.filters, position, node)]),
    );
    this.#explain();
  }

  /**
   * Rechecks one node for a blocked group. `node` is undefined if it was removed. Returns true if the node is now
   * suitable.
   */
  revise(nodeId: string, node: NodeInfo | undefined): boolean {
    const verdict = node === undefined ? undefined : judge(this.filters, node);
    if (node !== undefined && verdict === undefined) return true;
    if (verdict === undefined) this.#verdicts?.delete(nodeId);
    else this.#verdicts?.set(nodeId, verdict);
    return false;
  }

  /** Recomputes the explanation after calls to `revise`. Returns true if it changed. */
  refreshExplanation(): boolean {
    const before = this.#explanation;
    this.#explain();
    return this.#explanation !== before;
  }

  #explain(): void {
    this.#explanation = formatNoNode(explainFailures(this.filters, this.#verdicts?.values() ?? []));
  }
}
