import type { Node, Service } from "@swarmkit/proto/types";
import { type AutoscaleRecord, autoscaleOf, isAutoscaleProblem } from "../autoscale/index.ts";
import type { BackupRecords } from "../backups/index.ts";
import { judgeFitness } from "../fitness/index.ts";
import { isGateway } from "../gateway/index.ts";
import { isGlobal, isJob, isUpdatePaused } from "../index.ts";
import { dataLeftOn, type MoveRecord, slotKey } from "../local-data/index.ts";
import { findHoldReason, isCronJob, ownerIdOf } from "../releases/index.ts";
import { toMs } from "../text/time.ts";
import { explainBackup, explainLeftData, hasLostData } from "./explain-data.ts";
import { findFailures } from "./explain-failure.ts";
import { explainNowhere } from "./explain-nowhere.ts";
import { explainState } from "./explain-task.ts";
import { explainUpdate } from "./explain-update.ts";
import type { Problem } from "./problem.ts";
import type { Reason } from "./reason.ts";
import type { Health, ServiceCounts } from "./service-health.ts";
import type { SlotState } from "./slot-state.ts";
import { findPortProblems } from "./taken-ports.ts";
import { isActive, nameTask } from "./task-phase.ts";

/** The leader has created the tasks of a changed service long before this. */
const taskCreationMsMax = 60_000;

/** What the explanation of a service needs to know about the rest of the swarm. */
export interface Surroundings {
  readonly nodes: ReadonlyMap<string, Node>;
  readonly sortedNodes: readonly Node[];
  readonly nodesWithPortProblems: readonly Node[];
  readonly backups: Pick<BackupRecords, "statuses">;
  /** By service ID. */
  readonly autoscaling: ReadonlyMap<string, AutoscaleRecord>;
  /** The moves of existing services, by the key of their slot. */
  readonly moves?: ReadonlyMap<string, MoveRecord>;
  findLatestRunId(serviceId: string): string;
}

interface Facts {
  readonly row: { readonly health: Health; readonly counts: ServiceCounts };
  readonly worst: SlotState | undefined;
  readonly objects: Surroundings;
  readonly nowMs: number;
}

export function findServiceProblem(service: Service, facts: Facts): Problem | undefined {
  const { nowMs, objects, row, worst } = facts;
  const { id, spec } = service;
  const { name } = spec.annotations;
  const { health } = row;
  const ownerId = ownerIdOf(spec) ?? "";
  if (ownerId !== "" && objects.findLatestRunId(ownerId) !== id) return undefined;
  if (worst !== undefined && (health === "failing" || health === "degraded")) {
    const { siblings, task } = worst;
    const node = objects.nodes.get(task.nodeId);
    const nodes = findRelevantNodes(worst, objects);
    const { reasons, summary, taskId } = explainState(task, {
      service,
      nodes,
      tasks: siblings,
      siblings,
      // A failed move explains why a task waits, but not why it crashes.
      move:
        task.status.state === "PENDING" ? objects.moves?.get(slotKey(name, task.slot)) : undefined,
      backup: objects.backups.statuses.get(name),
      nowMs,
    });
    return {
      id,
      kind: "service",
      name,
      severity: row.counts.failing > 0 ? "error" : "warning",
      title: `Task ${nameTask(task, node)} ${summarizeCrashes(worst, node, nowMs) ?? summary}`,
      reasons,
      taskId,
      changedAt: toMs(task.status.timestamp),
    };
  }
  return (worst && findDataProblem(service, worst, facts)) ?? findWideProblem(service, facts);
}

/** A task that runs without its data looks healthy in every other way. */
export function findDataProblem(
  service: Service,
  slot: SlotState,
  { nowMs, objects }: Pick<Facts, "nowMs" | "objects">,
): Problem | undefined {
  const { task } = slot;
  if (dataLeftOn(task) === undefined || isJob(service.spec)) return undefined;
  if (!isActive(task) || task.status.state !== "RUNNING") return undefined;
  const { name } = service.spec.annotations;
  const nodes = findRelevantNodes(slot, objects);
  const backup = objects.backups.statuses.get(name);
  const offer =
    backup?.savedAt && hasLostData(task, nodes) ? [explainBackup(service, backup, nowMs)] : [];
  return {
    id: service.id,
    kind: "service",
    name,
    severity: "error",
    title: `Task ${nameTask(task, objects.nodes.get(task.nodeId))} is running without its data`,
    reasons: [...explainLeftData(task, nodes), ...offer],
    taskId: task.id,
    changedAt: toMs(task.status.timestamp),
  };
}

/** Finds a problem of the whole service, which no single task explains. */
function findWideProblem(service: Service, { nowMs, objects, row }: Facts): Problem | undefined {
  const { id, meta, spec } = service;
  const { name } = spec.annotations;
  const vacancy = explainVacancy(service, row, nowMs);
  const isIdle = isGlobal(spec) && !isJob(spec) && !isCronJob(spec) && row.counts.desired === 0;
  const nowhere = isIdle ? explainNowhere(service.spec, [...objects.nodes.values()]) : undefined;
  const isOutage = nowhere !== undefined && isGateway(service.spec.annotations);
  // A running hook releases its update by itself.
  const isPaused = isUpdatePaused(service) && findHoldReason(service) !== "hook";
  const findings: readonly (readonly [string, readonly Reason[]])[] = [
    [
      isOutage
        ? "The gateway is not running on any node, so no route is served"
        : `Service ${name} is not running on any node`,
      nowhere ? [nowhere] : vacancy,
    ],
    [`The update of ${name} is paused`, isPaused ? explainUpdate(service, [], nowMs) : []],
    [
      `A port of ${name} is not served on every node`,
      [...findPortProblems(service, objects.nodesWithPortProblems).values()],
    ],
    [
      `Service ${name} cannot scale with its load`,
      explainAutoscaling(name, autoscaleOf(spec) && objects.autoscaling.get(id)),
    ],
  ];
  const [title] = findings.find(([, found]) => found.length > 0) ?? [];
  if (title === undefined) return undefined;
  const reasons = findings.flatMap(([, found]) => found);
  return {
    id,
    kind: "service",
    name,
    severity: isOutage || vacancy.length > 0 ? "error" : "warning",
    title,
    reasons,
    taskId: "",
    changedAt: toMs(meta.updatedAt),
  };
}

/** Tasks that were stopped with their node or engine have not failed, but the restart policy may forbid replacements. */
function explainVacancy(
  { meta, spec }: Service,
  { counts, health }: Facts["row"],
  nowMs: number,
): readonly Reason[] {
  const isVacant =
    health === "starting" && counts.running + counts.starting + counts.completed === 0;
  if (!isVacant || isJob(spec) || nowMs - toMs(meta.updatedAt) < taskCreationMsMax) return [];
  const { name } = spec.annotations;
  const remedy = `check 'swarmctl service ps ${name}' and the restart policy; 'swarmctl service update ${name} --force' starts new tasks`;
  return [{ why: "none of its tasks is running or starting", remedy }];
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
  return crashes === 1 && task.status.state !== "RUNNING"
    ? "is restarting after a failure"
    : undefined;
}

/** Only the explanation of a failed placement needs every node. */
function findRelevantNodes({ task }: SlotState, objects: Surroundings): readonly Node[] {
  if (task.status.state === "PENDING") return objects.sortedNodes;
  const own = [task.nodeId, dataLeftOn(task) ?? ""].flatMap((id) => objects.nodes.get(id) ?? []);
  return [...new Set([...objects.nodesWithPortProblems, ...own])];
}

function explainAutoscaling(name: string, record: AutoscaleRecord | undefined): readonly Reason[] {
  if (record === undefined || !isAutoscaleProblem(record)) return [];
  const remedy =
    record.state === "limited"
      ? `raise the maximum ('swarmctl service update ${name} --autoscale'), or add nodes if tasks are pending`
      : `run 'swarmctl service ps ${name} --usage' to see which tasks report no usage`;
  return [{ why: record.message, remedy }];
}
