// The state of one slot, or of one node's tasks of a global service. It depends on no other slot.
import type { Node, Service, Task } from "@swarmkit/proto/types";
import { judgeFitness } from "../fitness/index.ts";
import { isAvailable, isUnrouted } from "../health.ts";
import {
  compareText,
  isGlobal,
  isJob,
  isOfThisRun,
  isTaskDirty,
  isWanted,
  meetsConstraints,
  restartDelay,
} from "../index.ts";
import { dataLeftOn } from "../local-data/index.ts";
import { writerObstacles } from "../records/one-offs.ts";
import { backOffOf } from "../releases/index.ts";
import { awaitedServicesOf } from "../stack/index.ts";
import { toMs } from "../text/time.ts";
import { hasEngineError } from "./explain-engine.ts";
import { findFailures, hasExitedEarly, scheduleDelayMsMin } from "./explain-failure.ts";
import { describeRefusedStop } from "./refused-stop.ts";
import { latestTask } from "./slot-task.ts";
import { isActive, phaseOf } from "./task-phase.ts";

/** After repeated crashes, a task counts as failing until it has run this long. */
const settledMs = 60_000;
/** A task has left a crash loop once it has run this much longer than its predecessor. */
const loopMarginMs = 10_000;
/** A starting task whose status has not changed for this long counts as failing. */
const stuckMs = 10 * 60_000;

/** Worst first. An `unstable` slot runs after recent crashes. The task of a `dead` one has failed and is not replaced. */
const troubles = ["failing", "unstable", "dead"] as const;

type Condition = (typeof troubles)[number] | "starting" | "completed" | "ready" | "idle";

export type SlotField =
  Condition | "running" | "outdated" | "desired" | "serving" | "servingOutdated";
export type SlotCounts = Partial<Readonly<Record<SlotField, number>>>;

export interface SlotState {
  readonly counts: SlotCounts;
  /** The position in `troubles`, or -1. A slot that is ready but lacks its data comes last. */
  readonly rank: number;
  readonly task: Task;
  readonly siblings: readonly Task[];
}

interface Facts {
  readonly service: Service;
  readonly nodes: ReadonlyMap<string, Node>;
  readonly nowMs: number;
}

/** Returns undefined for a slot without tasks. */
export function toSlotState(siblings: readonly Task[], facts: Facts): SlotState | undefined {
  const { nodes, service } = facts;
  const current = siblings.filter(
    (task) => task.desiredState !== "REMOVE" && isOfThisRun(task, service),
  );
  const task = latestTask(current) ?? siblings[0];
  if (task === undefined) return undefined;
  const condition = current.length === 0 ? "idle" : findCondition(task, current, facts);
  const running = siblings.filter(
    ({ nodeId, status }) => isAvailable(status) && judgeFitness(nodes.get(nodeId)).isCounted,
  );
  // The silence of most nodes is one problem, and may be the leader's. It does not show that a service is down.
  const unheard = siblings.filter(
    ({ nodeId, status }) =>
      isAvailable(status) && judgeFitness(nodes.get(nodeId)).contact === "outage",
  );
  const serving = [...running, ...unheard].filter((one) => isServing(one, current, facts));
  const outdated = running.filter((one) => isTaskDirty(service, one, nodes.get(one.nodeId)));
  const counts = {
    [condition]: 1,
    running: running.length,
    outdated: outdated.length,
    serving: Number(serving.length > 0),
    servingOutdated: Number(serving.some((one) => outdated.includes(one))),
    desired: Number(siblings.some(isWanted)),
  };
  const lacksData = condition === "ready" && dataLeftOn(task) !== undefined;
  const rank = lacksData ? troubles.length : (troubles as readonly string[]).indexOf(condition);
  return { counts, rank, task, siblings };
}

/** A task that is being stopped gets no new connections, and the seconds between two crashes are no recovery. */
function isServing(task: Task, siblings: readonly Task[], { nodes, nowMs }: Facts): boolean {
  if (!isWanted(task)) return describeRefusedStop(task) !== undefined;
  if (hasEngineError(task) && !judgeFitness(nodes.get(task.nodeId)).isDisabled) return false;
  return !isInLoop(task, siblings, nowMs);
}

function isInLoop(task: Task, siblings: readonly Task[], nowMs: number): boolean {
  const runMs = measureLoop(task, siblings, nowMs);
  return runMs !== undefined && nowMs - toMs(task.status.timestamp) < runMs + loopMarginMs;
}

/** Returns about how long the task's predecessor ran, if it crashed soon enough to suggest a crash loop. */
export function measureLoop(
  task: Task,
  siblings: readonly Task[],
  nowMs: number,
): number | undefined {
  const failures = findFailures(task, siblings, nowMs);
  if (failures === undefined) return undefined;
  const { count, last } = failures;
  const startedAt = toMs(last.meta.createdAt) + (backOffOf(last)?.delayMs ?? restartDelay(last));
  const runMs = Math.max(0, toMs(last.status.timestamp) - startedAt);
  return runMs < (count > 1 ? settledMs : loopMarginMs) ? runMs : undefined;
}

function findCondition(
  task: Task,
  tasks: readonly Task[],
  { nodes, nowMs, service }: Facts,
): Condition {
  const node = nodes.get(task.nodeId);
  if (!isJob(service.spec) && hasExitedEarly(task) && isNeeded(service, node)) return "dead";
  const deciding = isJob(service.spec) ? tasks : [task];
  if (deciding.some(({ status }) => status.state === "COMPLETE")) return "completed";
  if (!isActive(task))
    return phaseOf(task) === "failed" && isNeeded(service, node) ? "dead" : "idle";
  const { isCounted, isDisabled } = judgeFitness(node);
  if (isDisabled ? !isCounted || !isAvailable(task.status) : hasEngineError(task)) return "failing";
  const crashes = findFailures(task, tasks, nowMs)?.count ?? 0;
  if (task.status.state === "RUNNING") {
    if (!isUp(node) || isUnrouted(task) || isInLoop(task, tasks, nowMs)) return "failing";
    if (crashes < 2) return "ready";
    return nowMs - toMs(task.status.timestamp) < settledMs ? "failing" : "unstable";
  }
  if (crashes === 0 && awaitsLease(task)) return "starting";
  if (crashes > 0 || (task.status.err !== "" && awaitedServicesOf(task).length === 0))
    return "failing";
  if (task.desiredState !== "READY" && nowMs - toMs(task.status.timestamp) >= stuckMs)
    return "failing";
  const isBetweenRuns =
    task.desiredState === "READY" &&
    restartDelay(task) >= scheduleDelayMsMin &&
    tasks.some(({ status }) => status.state === "COMPLETE");
  return isBetweenRuns ? "completed" : "starting";
}

/** A lease expires unless its command is running, so even a long wait for one is no failure. */
function awaitsLease({ status: { err } }: Task): boolean {
  return err.endsWith(writerObstacles.import) || err.endsWith(writerObstacles.removal);
}

/** A global service keeps the failed tasks of nodes on which it no longer runs. */
export function isNeeded({ spec }: Service, node: Node | undefined): boolean {
  if (!isGlobal(spec) || isJob(spec)) return true;
  return isUp(node) && node.spec.availability !== "DRAIN" && meetsConstraints(spec.task, node);
}

function isUp(node: Node | undefined): node is Node {
  return node !== undefined && node.status.state !== "DOWN";
}

/** Orders troubled slots, worst first. */
export function compareTrouble(left: SlotState, right: SlotState): number {
  const byNode = left.task.slot === 0 ? compareText(left.task.nodeId, right.task.nodeId) : 0;
  return left.rank - right.rank || left.task.slot - right.task.slot || byNode;
}
