import type { Task } from "@swarmkit/proto/types";
import { compareSlots, compareText, shortenImageName } from "@swarmkit/spec";
import { isUnrouted } from "@swarmkit/spec/health";
import { withDigests } from "../images.ts";
import type { NamesById } from "../names.ts";
import type { Table } from "../table.ts";
import { formatAgo } from "../time.ts";

/** Additional data needed to build a task table. */
export interface TaskTableFacts {
  readonly serviceNames: NamesById;
  readonly nodeNames: NamesById;
  readonly nowMs: number;
}

const listColumns = ["ID", "Service", "Desired State", "Last State", "Node"];
const slotColumns = ["Task ID", "Service", "Slot", "Image", "Desired State", "Last State", "Node"];

/** Sorts tasks by service and slot, newest first within a slot. */
export function sortTasks(tasks: readonly Task[], serviceNames: NamesById): readonly Task[] {
  const nameOf = ({ serviceId }: Task): string => serviceNames.get(serviceId) ?? serviceId;
  return [...tasks].sort(
    (left, right) => compareText(nameOf(left), nameOf(right)) || compareSlots(left, right),
  );
}

/** Builds the table of `task ls`. `service ps` and `node ps` add the `errors` column. */
export function toTaskTable(
  tasks: readonly Task[],
  facts: TaskTableFacts,
  { errors = false }: { readonly errors?: boolean } = {},
): Table {
  const rows = tasks.map((task) => [
    task.id,
    `${facts.serviceNames.get(task.serviceId) ?? task.serviceId}.${task.slot}`,
    task.desiredState,
    lastState(task, facts),
    facts.nodeNames.get(task.nodeId) ?? task.nodeId,
    ...(errors ? [task.status.err] : []),
  ]);
  return { columns: errors ? [...listColumns, "Error"] : listColumns, rows };
}

/** Builds the task table at the end of `inspect` output, sorted by slot. */
export function toSlotTable(tasks: readonly Task[], facts: TaskTableFacts): Table {
  const sorted = tasks.toSorted(compareSlots);
  const rows = sorted.map((task) => [
    task.id,
    task.serviceAnnotations.name,
    String(task.slot),
    shortenImageName(task.spec.container?.image ?? ""),
    task.desiredState,
    lastState(task, facts),
    facts.nodeNames.get(task.nodeId) ?? task.nodeId,
  ]);
  const layout = { cellWidthMin: 4, padding: 4 };
  const images = sorted.map(({ spec }) => [spec.container?.image ?? ""]);
  return withDigests({ columns: slotColumns, rows, layout, spares: ["Image"] }, images);
}

function lastState(task: Task, { nowMs }: TaskTableFacts): string {
  const { status } = task;
  return `${status.state}${isUnrouted(task) ? " (unhealthy)" : ""} ${formatAgo(status.timestamp, nowMs)}`.trimEnd();
}
