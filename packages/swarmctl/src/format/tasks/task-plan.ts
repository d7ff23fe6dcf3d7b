// Formats what a change would do to the tasks.
import type { PlanChangesResponse, PlannedAction, PlannedTask } from "@swarmkit/proto/types";
import { toPrintable } from "../printable.ts";
import { formatTable } from "../table.ts";

const totals: Readonly<Record<PlannedAction, string>> = {
  START: "to start",
  REPLACE: "to replace",
  MOVE: "to move",
  STOP: "to stop",
  WAIT: "without a node",
};

export function formatTaskPlan(plan: PlanChangesResponse): string {
  const rows = plan.tasks.map((task) => [
    task.action.toLowerCase(),
    plannedTaskName(task),
    task.fromNode,
    task.toNode,
  ]);
  const lines = [summarizePlan(plan), ...listPlanWarnings(plan)];
  const table =
    rows.length === 0 ? "" : formatTable({ columns: ["Action", "Task", "From", "To"], rows });
  return table + lines.map((line) => `${toPrintable(line)}\n`).join("");
}

export function listPlanWarnings(
  plan: PlanChangesResponse,
  hold = "the update would be held or paused at this point",
): readonly string[] {
  const { heldServices, partial, skippedServices, tasks } = plan;
  return [
    ...new Set(tasks.filter(({ action }) => action === "WAIT").map(explainWait)),
    ...heldServices.map((name) => `${name}: ${hold}`),
    ...Object.entries(skippedServices)
      .sort()
      .map(([name, why]) => `${name}: not rebalanced, because ${why}`),
    ...(partial ? ["The leader ran out of time, so later changes are missing from this plan"] : []),
  ];
}

export function plannedTaskName({ global, serviceName, slot }: PlannedTask): string {
  return global ? serviceName : `${serviceName}.${slot}`;
}

export function summarizePlan({ counts, tasks }: PlanChangesResponse): string {
  const parts = Object.entries(totals).flatMap(([action, words]) =>
    counts[action] ? [`${counts[action]} ${words}`] : [],
  );
  if (parts.length === 0) return "No task would start, stop or move";
  const total = Object.values(counts).reduce((sum, count) => sum + count, 0);
  return `Tasks: ${parts.join(", ")}${total > tasks.length ? ` (the first ${tasks.length} are listed)` : ""}`;
}

function explainWait({ reason, serviceName, shortfall }: PlannedTask): string {
  return `${serviceName}: ${[reason || "waiting", shortfall].filter(Boolean).join("; ")}`;
}
