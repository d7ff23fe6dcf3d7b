import type { Task } from "@swarmkit/proto/types";
import type { Millis } from "../lib/time.ts";
import { clusterMounts } from "../model/volume-sources.ts";
import { explainFailures, type Filter, judge, toVerdict, type Verdict } from "./filter.ts";
import type { NodeInfo } from "./node-info.ts";

/** How long an already explained task waits at least for a newer explanation. */
const explanationIntervalMs: Millis = 1000;

/** What each waiting task adds to that, so that nodes that come and go cannot set off a storm of writes. */
const explanationMsPerTask: Millis = 1;

/** A node that cannot take one more task, and the position of the filter that says so. */
export interface Rejection {
  readonly node: NodeInfo;
  readonly position: number;
}

/** The key under which like tasks are placed together: they share service and spec version. */
export function groupKey(task: Task): string {
  // Without a version nothing says that two tasks are alike.
  if (task.specVersion === undefined) return `task ${task.id}`;
  return `${task.serviceId} ${task.specVersion.index}`;
}

/**
 * Waiting tasks of one service and spec version. A group that no node can take remembers why for each
 * node, so that a change of one node costs one look at that node.
 */
export class TaskGroup {
  readonly key: string;
  /** A task of the group: all are alike in what they need. */
  readonly sample: Task;
  readonly filters: readonly Filter[];
  /** A change of a volume may then make any node do. */
  readonly needsVolumes: boolean;
  /** Ids in order of arrival. */
  readonly taskIds: Set<string> = new Set();
  /** What is against each node. Undefined: not tried yet, or not with all nodes. */
  #verdicts: Map<string, Verdict> | undefined;
  #explanation = "";
  #explainedAt: Millis | undefined;
  /** True when there are tasks that were never told anything. */
  #hasNewcomers = false;

  constructor(key: string, sample: Task, filters: readonly Filter[]) {
    this.key = key;
    this.sample = sample;
    this.filters = filters;
    this.needsVolumes = clusterMounts(sample).length > 0;
  }

  get isBlocked(): boolean {
    return this.#verdicts !== undefined;
  }

  /** Why no node can take the tasks, for `status.err`. */
  get explanation(): string {
    return this.#explanation;
  }

  add(taskId: string): void {
    this.taskIds.add(taskId);
    this.#hasNewcomers = true;
  }

  /** When tasks may be told why: at once the first time, then not too often, since each is a write. */
  get explainAt(): Millis {
    if (this.#explainedAt === undefined) return Number.NEGATIVE_INFINITY;
    const waitMs = this.#hasNewcomers ? 0 : this.taskIds.size * explanationMsPerTask;
    return this.#explainedAt + Math.max(explanationIntervalMs, waitMs);
  }

  markExplained(now: Millis): void {
    this.#explainedAt = now;
    this.#hasNewcomers = false;
  }

  /** No node can take more: `rejected` are all of them, with the filter that each failed. */
  block(rejected: readonly Rejection[]): void {
    this.#verdicts = new Map(
      rejected.map(({ node, position }) => [node.id, toVerdict(this.filters, position, node)]),
    );
    this.#explain();
  }

  /** Looks again at one node (undefined: it is gone) of a blocked group. True when it would do now. */
  revise(nodeId: string, node: NodeInfo | undefined): boolean {
    const verdict = node === undefined ? undefined : judge(this.filters, node);
    if (node !== undefined && verdict === undefined) return true;
    if (verdict === undefined) this.#verdicts?.delete(nodeId);
    else this.#verdicts?.set(nodeId, verdict);
    return false;
  }

  /** Brings the explanation up to date after revisions. True when it has changed. */
  refreshExplanation(): boolean {
    const before = this.#explanation;
    this.#explain();
    return this.#explanation !== before;
  }

  #explain(): void {
    const reasons = explainFailures(this.filters, this.#verdicts?.values() ?? []);
    this.#explanation = reasons === "" ? "no suitable node" : `no suitable node (${reasons})`;
  }
}
