// The columns that --usage adds to the lists of nodes and tasks.
import type { NodeUsage, TaskUsage, UsageSample } from "@swarmkit/proto/types";
import { formatBytes } from "./quantity.ts";

export interface UsageColumn<Usage> {
  readonly title: string;
  /** The name in templates, as in `docker stats`. */
  readonly field: string;
  /** Returns undefined if the figure cannot be measured. */
  readonly format: (usage: Usage) => string | undefined;
}

export const nodeUsageColumns: readonly UsageColumn<NodeUsage>[] = [
  {
    title: "CPU",
    field: "CPUPerc",
    format: ({ cpuCount, latest }) => percent(latest.cpuCores, cpuCount),
  },
  {
    title: "Memory",
    field: "MemUsage",
    format: (usage) => share(usage.latest.memoryBytes, usage.memoryTotalBytes),
  },
  {
    title: "Disk",
    field: "DiskUsage",
    format: (usage) => share(usage.diskUsedBytes, usage.diskTotalBytes),
  },
  { title: "Network I/O", field: "NetIO", format: ({ latest }) => network(latest) },
  { title: "Block I/O", field: "BlockIO", format: ({ latest }) => block(latest) },
];

export const taskUsageColumns: readonly UsageColumn<TaskUsage>[] = [
  { title: "CPU", field: "CPUPerc", format: ({ latest }) => percent(latest.cpuCores, 1) },
  { title: "Memory", field: "MemUsage", format: ({ latest }) => formatBytes(latest.memoryBytes) },
  {
    title: "Network I/O",
    field: "NetIO",
    format: ({ hasNetwork, latest }) => (hasNetwork ? network(latest) : undefined),
  },
  {
    title: "Block I/O",
    field: "BlockIO",
    format: ({ hasDisk, latest }) => (hasDisk ? block(latest) : undefined),
  },
];

function percent(part: number, whole: number): string | undefined {
  return whole === 0 ? undefined : `${((100 * part) / whole).toFixed(1)}%`;
}

function share(used: number, total: number): string | undefined {
  return total === 0 ? undefined : `${formatBytes(used)} / ${formatBytes(total)}`;
}

function network(sample: UsageSample): string {
  return rates(sample.networkReceiveBytesPerSecond, sample.networkTransmitBytesPerSecond);
}

function block(sample: UsageSample): string {
  return rates(sample.diskReadBytesPerSecond, sample.diskWriteBytesPerSecond);
}

function rates(input: number, output: number): string {
  return `${formatBytes(input)}/s / ${formatBytes(output)}/s`;
}
