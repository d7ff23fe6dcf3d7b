import type { Node, Service } from "@swarmkit/proto/types";
import { isUpdatePaused } from "@swarmkit/spec";
import { type AutoscaleRecord, isAutoscaleProblem } from "@swarmkit/spec/autoscale";
import { isGateway } from "@swarmkit/spec/gateway";
import { dataLeftOn } from "@swarmkit/spec/local-data";
import { findHoldReason } from "@swarmkit/spec/releases";
import { findFailures } from "../../format/explain-failure.ts";
import { explainNowhere } from "../../format/explain-nowhere.ts";
import { explainState } from "../../format/explain-task.ts";
import { explainUpdate } from "../../format/explain-update.ts";
import { findPortProblems } from "../../format/taken-ports.ts";
import { toMs } from "../../format/time.ts";
import type { SlotState } from "./slot-state.ts";
import type { Problem, Reason, ServiceSummary } from "./summaries.ts";
import type { SwarmObjects } from "./swarm-objects.ts";
import { isActive, nameTask } from "./task-row.ts";

interface Facts {
  readonly row: ServiceSummary;
  readonly worst: SlotState | undefined;
  readonly objects: SwarmObjects;
  readonly nowMs: number;
}

export function findServiceProblem(
  service: Service,
  { nowMs, objects, row, worst }: Facts,
): Problem | undefined {
  const { health, id, name, ownerId, updatedAt } = row;
  if (ownerId !== "" && objects.findLatestRunId(ownerId) !== id) return undefined;
  if (worst !== undefined && (health === "failing" || health === "degraded")) {
    const { siblings, task } = worst;
    const nodes = findRelevantNodes(worst, objects);
    const { reasons, summary, taskId } = explainState(task, {
      service,
      nodes,
      tasks: siblings,
      siblings,
      backup: objects.backups.statuses.get(name),
      nowMs,
    });
    return {
      id,
      kind: "service",
      name,
      severity: row.counts.failing > 0 ? "error" : "warning",
      title: `Task ${nameTask(task, objects.nodes.get(task.nodeId))} ${summarizeCrashes(worst, nowMs) ?? summary}`,
      reasons,
      taskId,
      changedAt: toMs(task.status.timestamp),
    };
  }
  const isIdle = row.mode === "global" && row.counts.desired === 0;
  const nowhere = isIdle ? explainNowhere(service.spec, [...objects.nodes.values()]) : undefined;
  const isOutage = nowhere !== undefined && isGateway(service.spec.annotations);
  // A running hook releases its update by itself.
  const isPaused = isUpdatePaused(service) && findHoldReason(service) !== "hook";
  const findings: readonly (readonly [string, readonly Reason[]])[] = [
    [
      isOutage
        ? "The gateway is not running on any node, so no route is served"
        : `Service ${name} is not running on any node`,
      nowhere ? [nowhere] : [],
    ],
    [`The update of ${name} is paused`, isPaused ? explainUpdate(service, [], nowMs) : []],
    [
      `A port of ${name} is not served on every node`,
      [...findPortProblems(service, objects.nodesWithPortProblems).values()],
    ],
    [
      `Service ${name} cannot scale with its load`,
      explainAutoscaling(name, row.autoscale && objects.autoscaling.get(id)),
    ],
  ];
  const [title] = findings.find(([, found]) => found.length > 0) ?? [];
  if (title === undefined) return undefined;
  const reasons = findings.flatMap(([, found]) => found);
  return {
    id,
    kind: "service",
    name,
    severity: isOutage ? "error" : "warning",
    title,
    reasons,
    taskId: "",
    changedAt: updatedAt,
  };
}

/** Between two crashes, the task's own state looks harmless. */
function summarizeCrashes(
  { counts, siblings, task }: SlotState,
  nowMs: number,
): string | undefined {
  if (!isActive(task) || task.status.err !== "") return undefined;
  if (counts.unstable) return "has failed repeatedly";
  const crashes = findFailures(task, siblings, nowMs)?.count ?? 0;
  if (crashes > 1) return "keeps failing";
  return crashes === 1 && task.status.state !== "RUNNING"
    ? "is restarting after a failure"
    : undefined;
}

/** Only the explanation of a failed placement needs every node. */
function findRelevantNodes({ task }: SlotState, objects: SwarmObjects): readonly Node[] {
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
