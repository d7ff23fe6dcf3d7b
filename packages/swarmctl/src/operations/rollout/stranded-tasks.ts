// Ends a wait for a task that can run only on a node that is down or unfit, that awaits a choice of its data, or that stays
// unrouted or in overtime, because no manager will replace it. The same goes for an update that waits for such a task.

import type { Node, Service, Task } from "@swarmkit/proto/types";
import { fromDuration, isCurrent, isGlobal, isUpdateUnderWay } from "@swarmkit/spec";
import {
  adviseOnBudgetWait,
  describeBudgetWait,
  findBudgetWait,
  isLastingWait,
} from "@swarmkit/spec/budget-wait";
import { findDownNodes } from "@swarmkit/spec/deployments";
import { judgeFitness } from "@swarmkit/spec/fitness";
import { isInOvertime, isUnrouted } from "@swarmkit/spec/health";
import {
  isAwaitingLostNode,
  isAwaitingNode,
  readAwaitedVolume,
  readUnfitWait,
  replaceAfterMs,
} from "@swarmkit/spec/local-data";
import { hasReason } from "@swarmkit/spec/placement";
import {
  awaitsChoice,
  explainAwaitedVolume,
  explainFault,
  placeName,
} from "@swarmkit/spec/problems";
import { findHoldReason } from "@swarmkit/spec/releases";
import { nodeName, serviceName } from "../../format/names.ts";
import type { Verdict } from "./judge.ts";
import type { ServiceView } from "./service-view.ts";

/** Time for the managers to replace the task, or for a node that has only lost its connection to return. */
const graceMs = 30_000;
/** Docker's default. */
const healthIntervalMs = 30_000;

export class StrandedTasks {
  /** When the wait ends, by task ID or by the name of an awaited replica. The empty ID stands for a global service. */
  #deadlines: ReadonlyMap<string, number> = new Map();
  /** The tasks whose health check may have failed because of another service, and so gets another interval after it. */
  readonly #excused = new Set<string>();
  /** Why the last verdict waits for a node or for a choice. */
  obstacle: string | undefined;

  judge(view: ServiceView, verdict: Verdict, nowMs: number, awaitsOthers: boolean): Verdict {
    const { service } = view;
    const known = this.#deadlines;
    const deadlines = new Map<string, number>();
    this.#deadlines = deadlines;
    this.obstacle = undefined;
    // A global service has no tasks for the nodes that are down, so it looks complete.
    const nowhere =
      verdict.kind === "done" && service?.spec.global !== undefined
        ? findDownNodes(view.nodes, service.spec.task)
        : undefined;
    if (service !== undefined && nowhere !== undefined) {
      const checkAtMs = known.get("") ?? nowMs + graceMs;
      deadlines.set("", checkAtMs);
      this.obstacle = `${serviceName(service)} ${nowhere}`;
      return nowMs < checkAtMs
        ? { kind: "under-way", checkAtMs }
        : { kind: "stranded", why: `it ${nowhere}` };
    }
    // A hook does not need the old tasks, and has its own timeout.
    if (verdict.kind !== "under-way" || service === undefined || findHoldReason(service) === "hook")
      return verdict;
    const isByNode = isGlobal(service.spec);
    let checkAtMs = verdict.checkAtMs ?? Infinity;
    const wait = findBudgetWait(service);
    const waiting =
      wait &&
      ({
        kind: "waiting",
        why: describeBudgetWait(wait),
        remedy: adviseOnBudgetWait(wait),
      } as const);
    if (waiting && isLastingWait(wait) && !awaitsOthers) {
      const { replica } = wait;
      const deadlineMs = known.get(replica) ?? nowMs + findReplacementDelayMs(service) + graceMs;
      if (nowMs >= deadlineMs) return waiting;
      deadlines.set(replica, deadlineMs);
      this.obstacle = `the update of ${serviceName(service)} waits: ${waiting.why}`;
      checkAtMs = Math.min(checkAtMs, deadlineMs);
    }
    for (const task of view.tasks.filter(isCurrent)) {
      const volume = readAwaitedVolume(task);
      const remedy = volume && explainAwaitedVolume(task, volume).remedy;
      const obstacle = findObstacle(view, task) ?? findUnfitNode(view, task, service);
      if (isAwaitingNode(task) && hasReason(task.status.err, "constraints"))
        this.obstacle ??= `${placeName(task, isByNode)} ${task.status.err}`;
      // An update in progress reaches its own result.
      const isLate = isInOvertime(task.status) && service.jobStatus === undefined;
      const isUnhealthy =
        (isLate || isUnrouted(task)) && view.isUpToDate(task) && !isUpdateUnderWay(service);
      if (obstacle === undefined && (!isUnhealthy || awaitsOthers)) {
        if (isUnhealthy) this.#excused.add(task.id);
        continue;
      }
      const delayMs = obstacle ? findReplacementDelayMs(service, task) : findCheckIntervalMs(task);
      const deadlineMs = known.get(task.id) ?? nowMs + delayMs + graceMs;
      const health = isLate ? "has never passed its health check" : "stays unhealthy";
      const why = `${placeName(task, isByNode)} ${obstacle ?? `${health} (${task.status.err})`}`;
      const hasHadTime = isLate && !obstacle && !this.#excused.has(task.id);
      if (nowMs >= deadlineMs || awaitsChoice(task) || hasHadTime)
        return waiting && !remedy
          ? waiting
          : {
              kind: obstacle ? "stranded" : "unhealthy",
              why,
              ...(remedy && { remedy }),
              ...(!obstacle && { task }),
            };
      deadlines.set(task.id, deadlineMs);
      if (obstacle) this.obstacle ??= why;
      checkAtMs = Math.min(checkAtMs, deadlineMs);
    }
    return deadlines.size === 0 ? verdict : { kind: "under-way", checkAtMs };
  }
}

/** `--replace-after` keeps a task on its node for a limited time, so waiting still leads to a result. */
function findReplacementDelayMs({ spec }: Service, task?: Task): number {
  const delayMs = replaceAfterMs(spec);
  return task?.nodeId !== "" && Number.isFinite(delayMs) ? delayMs : 0;
}

function findCheckIntervalMs({ spec }: Task): number {
  const interval = spec.container?.healthcheck?.interval;
  return (interval && fromDuration(interval)) || healthIntervalMs;
}

function findObstacle(view: ServiceView, task: Task): string | undefined {
  const node = view.findDownNode(task);
  if (node !== undefined) return describeDownNode(node);
  if (readAwaitedVolume(task) !== undefined) return task.status.err;
  if (task.status.state !== "PENDING" || task.nodeId !== "") return undefined;
  if (isAwaitingLostNode(task) || readUnfitWait(task)?.isLimited === false) return task.status.err;
  return findDownNodes(view.nodes, task.spec);
}

/** The leader leaves a global service's task on an unfit node as it is, and updates the other nodes. */
function findUnfitNode(view: ServiceView, task: Task, service: Service): string | undefined {
  const isRunning = task.status.state === "RUNNING";
  if (service.spec.global === undefined) return undefined;
  if (isRunning && (view.isUpToDate(task) || isUpdateUnderWay(service))) return undefined;
  const node = view.findNode(task);
  if (node === undefined || !judgeFitness(node).isDisabled) return undefined;
  return `waits for ${nodeName(node)}, which ${explainFault(node)?.summary}`;
}

export function describeDownNode(node: Node): string {
  return `is on ${nodeName(node)}, which is down`;
}
