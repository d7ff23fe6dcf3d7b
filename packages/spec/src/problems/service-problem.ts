import type { Node, Service, Task } from "@swarmkit/proto/types";
import {
  type AutoscaleRecord,
  autoscaleOf,
  autoscaleRecords,
  isAutoscaleProblem,
} from "../autoscale/index.ts";
import { statusRecords } from "../backups/index.ts";
import { judgeFitness } from "../fitness/index.ts";
import { isGateway } from "../gateway/index.ts";
import { isInOvertime } from "../health.ts";
import { isGlobal, isJob, isStopped, isUpdatePaused } from "../index.ts";
import { dataLeftOn, moveRecords, slotKey } from "../local-data/index.ts";
import { findRecord } from "../swarm-state.ts";
import { advise } from "../text/action.ts";
import { newestFirst, toMs } from "../text/time.ts";
import { explainBackup, explainLeftData, hasLostData } from "./explain-data.ts";
import { hasEngineError } from "./explain-engine.ts";
import { findFailures } from "./explain-failure.ts";
import { explainIsolation } from "./explain-isolation.ts";
import { explainNowhere } from "./explain-nowhere.ts";
import { explainState } from "./explain-task.ts";
import type { Detection, Verdicts } from "./problem.ts";
import type { Reason } from "./reason.ts";
import { findHealth, type Health, type ServiceCounts, toCounts } from "./service-health.ts";
import {
  compareTrouble,
  type SlotCounts,
  type SlotField,
  type SlotState,
  toSlotState,
} from "./slot-state.ts";
import type { SwarmFacts } from "./swarm-facts.ts";
import { findPortProblems } from "./taken-ports.ts";
import { isActive, nameTask } from "./task-phase.ts";

/** A node reports a stopped engine within this time after its tasks do. */
const engineReportMsMax = 60_000;
/** The leader has created the tasks of a changed service long before this. */
const taskCreationMsMax = 60_000;

export type TaskCode =
  | "task-failing"
  | "service-not-running"
  | "service-unreachable"
  | "port-conflict"
  | "autoscale-blocked";
export type Cause<Code extends string = TaskCode> = Omit<Detection<Code>, "kind" | "name">;

export interface Assessment {
  readonly health: Health;
  readonly counts: ServiceCounts;
  readonly sums: SlotCounts;
  /** The slot that best explains a failing or degraded service. */
  readonly worst: SlotState | undefined;
  /** Whether the problem of a node explains the missing tasks. */
  readonly isOfLostNode: boolean;
}

export function* readSlots(service: Service, facts: SwarmFacts): Generator<SlotState> {
  const { nodesById: nodes, nowMs, state } = facts;
  const tasks = state.find("task", { by: "service", serviceId: service.id });
  const bySlot = Map.groupBy(tasks, ({ nodeId, slot }) => (isGlobal(service.spec) ? nodeId : slot));
  for (const siblings of bySlot.values()) {
    const slot = toSlotState(siblings, { service, nodes, nowMs });
    if (slot !== undefined) yield slot;
  }
}

export function assessService(
  service: Service,
  facts: SwarmFacts,
  slots: readonly SlotState[],
): Assessment {
  const sums: Partial<Record<SlotField, number>> = {};
  for (const { counts } of slots)
    for (const field of Object.keys(counts) as SlotField[])
      sums[field] = (sums[field] ?? 0) + (counts[field] ?? 0);
  const counts = toCounts(service.spec, sums);
  const health = findHealth(service, counts, sums);
  const troubled = slots
    .filter((slot) => slot.rank >= 0 && !slot.counts.ready)
    .sort(compareTrouble);
  const own = troubled.find((slot) => !isStranded(slot, facts));
  const worst = health === "failing" || health === "degraded" ? (own ?? troubled[0]) : undefined;
  const isOfLostNode = worst
    ? own === undefined
    : (counts.desired === 0 || counts.running === 0) &&
      slots.some((slot) => isStranded(slot, facts));
  return { counts, health, isOfLostNode, sums, worst };
}

/** A task that runs without its data looks healthy in every other way. */
export function detectLostData(
  service: Service,
  facts: SwarmFacts,
  slots: readonly SlotState[],
): Verdicts<"data-missing"> {
  if (isJob(service.spec)) return [];
  const id = `data/${service.id}`;
  const slot = slots.find(
    ({ task }) =>
      dataLeftOn(task) !== undefined && isActive(task) && task.status.state === "RUNNING",
  );
  if (slot === undefined) {
    const isRestarting = slots.some(
      ({ counts, siblings }) => counts.desired && !counts.running && siblings.some(dataLeftOn),
    );
    return isRestarting ? [{ undecided: id }] : [];
  }
  const { task } = slot;
  const { name } = service.spec.annotations;
  const nodes = findRelevantNodes(slot, facts);
  const backup = findRecord(facts.state, statusRecords, name);
  const offer =
    backup?.savedAt && hasLostData(task, nodes)
      ? [explainBackup(task, service, backup, facts.nowMs)]
      : [];
  return [
    {
      code: "data-missing",
      id,
      kind: "service",
      name,
      severity: "error",
      title: `Task ${nameTask(task, facts.nodesById.get(task.nodeId))} is running without its data`,
      reasons: [...explainLeftData(task, nodes), ...offer],
      taskId: task.id,
      changedAt: toMs(task.status.timestamp),
    },
  ];
}

/** Whether the slot last ran on a node that is down or cannot start tasks, whose own problem covers it. */
function isStranded({ siblings }: SlotState, { nodesById, nowMs }: SwarmFacts): boolean {
  const [last] = siblings.filter(({ nodeId }) => nodeId !== "").sort(newestFirst);
  const node = nodesById.get(last?.nodeId ?? "");
  if (last === undefined || node === undefined || node.spec.availability === "DRAIN") return false;
  if (node.status.state === "DOWN" || judgeFitness(node).isDisabled) return true;
  return hasEngineError(last) && nowMs - toMs(last.status.timestamp) < engineReportMsMax;
}

/** The title is a clause, which follows the effect. */
export function explainSlot(
  service: Service,
  slot: SlotState,
  counts: ServiceCounts,
  facts: SwarmFacts,
): Cause {
  const { nodesById, nowMs, state } = facts;
  const { name } = service.spec.annotations;
  const { siblings, task } = slot;
  const node = nodesById.get(task.nodeId);
  const move = findRecord(state, moveRecords, slotKey(name, task.slot));
  const { reasons, summary } = explainState(task, {
    // The caller explains the update.
    service: { ...service, updateStatus: undefined },
    nodes: findRelevantNodes(slot, facts),
    tasks: siblings,
    siblings,
    // A failed move explains why a task waits, but not why it crashes.
    move: task.status.state === "PENDING" && move?.serviceId === service.id ? move : undefined,
    backup: findRecord(state, statusRecords, name),
    nowMs,
  });
  return {
    code: "task-failing",
    severity: counts.failing > 0 ? "error" : "warning",
    title: `task ${nameTask(task, node)} ${summarizeCrashes(slot, node, nowMs) ?? summarizeStart(task, summary)}`,
    reasons,
    taskId: findFailedTask(slot, nowMs).id,
    changedAt: toMs(task.status.timestamp),
  };
}

/** Between two crashes, the cause is in the log of the previous task. */
function findFailedTask({ siblings, task }: SlotState, nowMs: number): Task {
  const hasOwnError = !isActive(task) || task.status.err !== "";
  return hasOwnError ? task : (findFailures(task, siblings, nowMs)?.last ?? task);
}

/** Finds a problem of the whole service, which no single task explains. */
export function explainService(
  service: Service,
  condition: Assessment,
  facts: SwarmFacts,
  slots: readonly SlotState[],
): Cause | undefined {
  const { id, meta, spec } = service;
  const { name } = spec.annotations;
  const vacancy = explainVacancy(service, condition, facts.nowMs);
  const isIdle =
    isGlobal(spec) && !isJob(spec) && !isStopped(spec) && condition.counts.desired === 0;
  const nowhere = isIdle ? explainNowhere(spec, facts.nodes) : undefined;
  const isOutage = nowhere !== undefined && isGateway(spec.annotations);
  const isolation = explainIsolation(service, slots, facts);
  const causes: readonly (readonly [TaskCode, string, readonly Reason[]])[] = [
    [
      "service-not-running",
      isOutage
        ? "The gateway is not running on any node, so no route is served"
        : `Service ${name} is not running on any node`,
      nowhere ? [nowhere] : vacancy,
    ],
    ["service-unreachable", `${name} is unreachable from other nodes`, isolation],
    [
      "port-conflict",
      `A port of ${name} is not served on every node`,
      [...findPortProblems(service, facts.nodesWithPortProblems).values()],
    ],
    [
      "autoscale-blocked",
      `Service ${name} cannot scale with its load`,
      explainAutoscaling(name, autoscaleOf(spec) && findRecord(facts.state, autoscaleRecords, id)),
    ],
  ];
  const [code, title = ""] = causes.find(([, , found]) => found.length > 0) ?? [];
  const severity = isOutage || vacancy.length + isolation.length > 0 ? "error" : "warning";
  const reasons = causes.flatMap(([, , found]) => found);
  return code && { code, severity, title, reasons, changedAt: toMs(meta.updatedAt) };
}

/** Tasks that were stopped with their node or engine have not failed, but the restart policy may forbid replacements. */
function explainVacancy(
  service: Service,
  { counts, health, sums }: Assessment,
  nowMs: number,
): readonly Reason[] {
  const { meta, spec } = service;
  // A paused update explains why a new service has no tasks yet. Tasks on silent nodes may be serving.
  if (isUpdatePaused(service) || sums.serving) return [];
  const isVacant =
    health === "starting" && counts.running + counts.starting + counts.completed === 0;
  if (!isVacant || isJob(spec) || nowMs - toMs(meta.updatedAt) < taskCreationMsMax) return [];
  const { name } = spec.annotations;
  const advice = advise(
    { kind: "restart", name },
    (it) => `run ${it} to start new tasks, and check the restart policy`,
  );
  return [{ why: "none of its tasks is running or starting", ...advice }];
}

/** Between two crashes, the task's own state looks harmless. */
function summarizeCrashes(
  { counts, siblings, task }: SlotState,
  node: Node | undefined,
  nowMs: number,
): string | undefined {
  if (!isActive(task) || task.status.err !== "") return undefined;
  if (node !== undefined && (node.status.state === "DOWN" || judgeFitness(node).isDisabled))
    return undefined;
  if (counts.unstable) return "has failed repeatedly";
  const crashes = findFailures(task, siblings, nowMs)?.count ?? 0;
  if (crashes > 1) return "keeps failing";
  return crashes === 1 && !counts.serving ? "is restarting after a failure" : undefined;
}

/** A title outlives the task's state, because a receiver gets it again when the problem closes. */
function summarizeStart({ status }: Task, summary: string): string {
  if (status.state === "RUNNING") return summary;
  const clause = isInOvertime(status) ? "has not passed its health check" : "has not started";
  return summary.replace(`is ${status.state}`, clause);
}

/** Only the explanation of a failed placement needs every node. */
function findRelevantNodes({ task }: SlotState, facts: SwarmFacts): readonly Node[] {
  if (task.status.state === "PENDING") return facts.nodes;
  const own = [task.nodeId, dataLeftOn(task) ?? ""].flatMap((id) => facts.nodesById.get(id) ?? []);
  return [...new Set([...facts.nodesWithPortProblems, ...own])];
}

function explainAutoscaling(name: string, record: AutoscaleRecord | undefined): readonly Reason[] {
  if (record === undefined || !isAutoscaleProblem(record)) return [];
  const remedy =
    record.state === "limited"
      ? `raise the maximum ('swarmctl service update ${name} --autoscale'), or add nodes if tasks are pending`
      : `run 'swarmctl service ps ${name} --usage' to see which tasks report no usage`;
  return [{ why: record.message, remedy }];
}
