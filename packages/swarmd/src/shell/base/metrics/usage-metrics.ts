// Resource usage of the host and of each service on it. There are no series per task, because every restart would add some.
import { Counter, Gauge, type Registry } from "prom-client";
import type { UsageSummary, UsageTotals } from "../../../core/usage/usage-recorder.ts";

/** Maximum number of services with series on one node. */
export const serviceSeriesMax = 500;

type Definition<Row> = readonly [
  name: string,
  help: string,
  read: (row: Row) => number | undefined,
];

const common: readonly Definition<UsageTotals>[] = [
  ["cpu_seconds_total", "CPU time used", (row) => row.integrals.cpuCores],
  ["memory_used_bytes", "Memory in use", (row) => row.memoryBytes],
  ["disk_read_bytes_total", "Bytes read from disks", (row) => row.integrals.diskReadBytesPerSecond],
  [
    "disk_written_bytes_total",
    "Bytes written to disks",
    (row) => row.integrals.diskWriteBytesPerSecond,
  ],
  [
    "network_receive_bytes_total",
    "Bytes received",
    (row) => row.integrals.networkReceiveBytesPerSecond,
  ],
  [
    "network_transmit_bytes_total",
    "Bytes transmitted",
    (row) => row.integrals.networkTransmitBytesPerSecond,
  ],
];

const ofNode: readonly Definition<UsageSummary>[] = [
  ...common.map(
    ([name, help, read]): Definition<UsageSummary> => [name, help, ({ host }) => read(host)],
  ),
  ["cpus", "Number of CPUs", ({ host }) => host.cpuCount],
  ["memory_size_bytes", "Total memory", ({ host }) => host.memoryTotalBytes],
  ["disk_used_bytes", "Used space of the data file system", ({ host }) => host.diskUsedBytes],
  ["disk_size_bytes", "Size of the data file system", ({ host }) => host.diskTotalBytes],
  [
    "omitted_services",
    "Number of services beyond the limit for usage series",
    ({ services }) => Math.max(0, services.length - serviceSeriesMax),
  ],
];

const ofService: readonly Definition<UsageSummary["services"][number]>[] = [
  ...common,
  ["sampled_tasks", "Number of sampled tasks", (row) => row.taskCount],
];

export function addUsageMetrics(
  registry: Registry,
  summarize: () => Promise<UsageSummary | undefined>,
): void {
  const add = (
    name: string,
    help: string,
    fill: (metric: Counter | Gauge, summary: UsageSummary) => void,
  ): void => {
    const collect = async (): Promise<void> => {
      const summary = await summarize();
      metric.reset();
      if (summary !== undefined) fill(metric, summary);
    };
    // A metric that declares no labels would read 0 before the first sample, instead of being absent.
    const options = { name, help, labelNames: ["service"], registers: [registry], collect };
    const metric = name.endsWith("_total") ? new Counter(options) : new Gauge(options);
  };
  for (const [name, help, read] of ofNode) {
    add(`swarm_node_${name}`, `${help} on this host.`, (metric, summary) =>
      metric.inc(read(summary) ?? 0),
    );
  }
  for (const [name, help, read] of ofService) {
    add(`swarm_service_${name}`, `${help} on this node, by service.`, (metric, { services }) => {
      for (const row of services.slice(0, serviceSeriesMax))
        metric.inc({ service: row.name }, read(row) ?? 0);
    });
  }
}
