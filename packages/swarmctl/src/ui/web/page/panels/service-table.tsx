import { type ReactNode, useMemo } from "react";
import { healthOrder, type ServiceSummary } from "../../../../view-model/summaries.ts";
import { formatTaskCount } from "../../../../view-model/task-count.ts";
import { Empty } from "../components/states.tsx";
import { HealthBadge, TaskBar } from "../components/status.tsx";
import { type Column, Table } from "../components/table.tsx";
import { ImageName, NameLink } from "../components/text.tsx";
import { useMirror } from "../data/live.ts";
import { historyDelayMs, useUsage } from "../data/usage.ts";
import { usageColumns } from "./usage-columns.tsx";

/** Sparklines need a history from every node, so large swarms do without them. */
const trendTasksMax = 1000;

const leading: readonly Column<ServiceSummary>[] = [
  {
    title: "Service",
    sortBy: ({ name }) => name,
    cell: (row) => <NameLink to="services" row={row} />,
  },
  {
    title: "Status",
    width: 112,
    sortBy: ({ health }) => healthOrder.indexOf(health),
    cell: ({ health }) => <HealthBadge health={health} />,
  },
  {
    title: "Tasks",
    width: "max(10.5%, 68px)",
    sortBy: ({ counts }) => counts.desired,
    cell: (row) => (
      <span className="measure">
        <span>{formatTaskCount(row)}</span>
        {row.mode !== "cron" && <TaskBar counts={row.counts} />}
      </span>
    ),
  },
];
const imageColumn: Column<ServiceSummary> = {
  title: "Image",
  width: "15%",
  from: "wide",
  sortBy: ({ image }) => image,
  cell: ({ image }) => <ImageName image={image} />,
};
const portsColumn: Column<ServiceSummary> = {
  title: "Ports",
  width: 166,
  from: "wide",
  cell: ({ ports }) => ports.join(", ").replaceAll("/tcp", "") || "–",
};
/** Also has the room of the ports, if no service publishes one. */
const wideImageColumn: Column<ServiceSummary> = { ...imageColumn, width: "30%" };

const noServices = (
  <Empty icon="services" title="No services yet">
    The services of your stacks appear here.
  </Empty>
);

export function ServiceTable({
  services,
  empty = noServices,
}: {
  services: readonly ServiceSummary[];
  empty?: ReactNode;
}) {
  const hasTrends = useMirror(({ tasks }) => tasks.rows.size <= trendTasksMax);
  const usage = useUsage({ withServices: true });
  const trends = useUsage(
    hasTrends ? { withServices: true, historySeconds: 600, stepSeconds: 10 } : undefined,
    historyDelayMs,
  );
  const hasPorts = services.some(({ ports }) => ports.length > 0);
  const columns = useMemo(() => {
    const trailing = hasPorts ? [imageColumn, portsColumn] : [wideImageColumn];
    return [...leading, ...usageColumns(usage, trends), ...trailing];
  }, [usage, trends, hasPorts]);
  return <Table<ServiceSummary> label="Services" columns={columns} rows={services} empty={empty} />;
}
