import { memo, useMemo } from "react";
import type { TaskSummary } from "../../../../view-model/summaries.ts";
import { Card, Search } from "../components/layout.tsx";
import { Empty } from "../components/states.tsx";
import { Badge, phaseTones } from "../components/status.tsx";
import { type Column, Table } from "../components/table.tsx";
import { ImageName, NameLink, Reference, Time } from "../components/text.tsx";
import { useLive, useTasks } from "../data/live.ts";
import { filterRows } from "../data/order.ts";
import { historyDelayMs, useUsage } from "../data/usage.ts";
import { useParameter } from "../location.ts";
import { usageColumns } from "./usage-columns.tsx";

/** Above this many tasks, their usage is refreshed less often. */
const frequentTasksMax = 1000;

const leading: readonly Column<TaskSummary>[] = [
  { title: "Task", sortBy: ({ name }) => name, cell: (row) => <NameLink to="tasks" row={row} /> },
  {
    title: "State",
    width: 112,
    sortBy: ({ state }) => state,
    cell: (task) => <TaskBadge task={task} />,
  },
];
const counterparts: Readonly<Record<"service" | "node", Column<TaskSummary>>> = {
  service: {
    title: "Node",
    width: "max(11%, 104px)",
    cell: ({ nodeId }) => <Reference to="nodes" id={nodeId} />,
  },
  node: {
    title: "Service",
    from: "medium",
    cell: ({ serviceId }) => <Reference to="services" id={serviceId} />,
  },
};
const trailing: readonly Column<TaskSummary>[] = [
  {
    title: "Image",
    from: "wide",
    width: "15%",
    cell: ({ image, isOutdated }) => (
      <ImageName image={image} note={isOutdated ? " (outdated)" : ""} />
    ),
  },
  {
    title: "Changed",
    width: 132,
    from: "medium",
    sortBy: ({ changedAt }) => changedAt,
    cell: ({ changedAt }) => <Time at={changedAt} />,
  },
  { title: "Error", from: "wide", width: "17%", cell: ({ error }) => error || "–" },
];

export function TaskBadge({ task: { phase, state } }: { task: TaskSummary }) {
  return (
    <Badge
      tone={phaseTones[phase]}
      label={phase === "stopping" || phase === "failing" ? phase : state.toLowerCase()}
    />
  );
}

export const TaskTable = memo(function TaskTable({
  owner,
  id,
}: {
  owner: "service" | "node";
  id: string;
}) {
  const { nodes } = useLive().mirror;
  const tasks = useTasks(owner, id);
  const [filter, setFilter] = useParameter("q");
  const selection = owner === "service" ? { serviceIds: [id] } : { nodeIds: [id] };
  const usage = useUsage(
    { ...selection, withTasks: true },
    tasks.length > frequentTasksMax ? historyDelayMs : undefined,
  );
  const columns = useMemo(
    () => [...leading, counterparts[owner], ...usageColumns(usage), ...trailing],
    [owner, usage],
  );
  const rows = filterRows(
    tasks,
    filter,
    ({ name, state, nodeId, error }) =>
      `${name} ${state} ${nodes.rows.get(nodeId)?.name ?? ""} ${error}`,
  );
  return (
    <Card title="Tasks" tools={<Search label="Filter tasks" value={filter} onChange={setFilter} />}>
      <Table<TaskSummary>
        label="Tasks"
        columns={columns}
        rows={rows}
        empty={<Empty icon="services" title={filter ? "No matching tasks" : "No tasks"} />}
      />
    </Card>
  );
});
