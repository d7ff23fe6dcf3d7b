// Computes a container's resource usage from its engine's counters, as `docker stats` does.
import { formatBytes, sum } from "../quantity.ts";
import type { Rows } from "../rows/row.ts";
import type { Table } from "../table.ts";

/** The engine counters that are used here. Most are missing for a container that has just exited. */
export interface EngineStats {
  readonly cpu_stats?: CpuStats;
  readonly precpu_stats?: CpuStats;
  readonly memory_stats?: {
    readonly usage?: number;
    readonly limit?: number;
    readonly stats?: Readonly<Record<string, number>>;
  };
  readonly networks?: Readonly<
    Record<string, { readonly rx_bytes: number; readonly tx_bytes: number }>
  >;
  readonly blkio_stats?: {
    readonly io_service_bytes_recursive?:
      | readonly { readonly op: string; readonly value: number }[]
      | null;
  };
  readonly pids_stats?: { readonly current?: number };
}

interface CpuStats {
  readonly cpu_usage?: {
    readonly total_usage?: number;
    readonly percpu_usage?: readonly number[] | null;
  };
  readonly system_cpu_usage?: number;
  readonly online_cpus?: number;
}

/** A task's resource usage. */
export interface TaskStats {
  /** The task ID. */
  readonly id: string;
  readonly name: string;
  readonly node: string;
  readonly containerId: string;
  /** 100 is one CPU. */
  readonly cpuPercent: number;
  readonly memoryBytes: number;
  readonly memoryBytesMax: number;
  readonly receivedBytes: number;
  readonly sentBytes: number;
  readonly readBytes: number;
  readonly writtenBytes: number;
  readonly processes: number;
}

export function toTaskStats(
  task: Pick<TaskStats, "id" | "name" | "node" | "containerId">,
  stats: EngineStats,
): TaskStats {
  const networks = Object.values(stats.networks ?? {});
  const blocks = stats.blkio_stats?.io_service_bytes_recursive ?? [];
  const sumBlocks = (wanted: string): number =>
    sum(
      blocks.filter(({ op }) => op.toLowerCase() === wanted),
      ({ value }) => value,
    );
  return {
    ...task,
    cpuPercent: cpuPercent(stats),
    memoryBytes: memoryBytes(stats),
    memoryBytesMax: stats.memory_stats?.limit ?? 0,
    receivedBytes: sum(networks, ({ rx_bytes }) => rx_bytes),
    sentBytes: sum(networks, ({ tx_bytes }) => tx_bytes),
    readBytes: sumBlocks("read"),
    writtenBytes: sumBlocks("write"),
    processes: stats.pids_stats?.current ?? 0,
  };
}

function cpuPercent({ cpu_stats: now = {}, precpu_stats: before = {} }: EngineStats): number {
  const used = (now.cpu_usage?.total_usage ?? 0) - (before.cpu_usage?.total_usage ?? 0);
  const passed = (now.system_cpu_usage ?? 0) - (before.system_cpu_usage ?? 0);
  const cpus = now.online_cpus || (now.cpu_usage?.percpu_usage?.length ?? 1);
  return used > 0 && passed > 0 ? (used / passed) * cpus * 100 : 0;
}

/** Excludes reclaimable page cache, which cgroup v1 and v2 report under different names. */
function memoryBytes({ memory_stats: memory = {} }: EngineStats): number {
  const { usage = 0, stats = {} } = memory;
  const droppable = stats["total_inactive_file"] ?? stats["inactive_file"] ?? 0;
  return droppable < usage ? usage - droppable : usage;
}

/** Docker's field names, plus `Node`. */
const headings = {
  Container: "CONTAINER",
  ID: "CONTAINER ID",
  Name: "NAME",
  CPUPerc: "CPU %",
  MemUsage: "MEM USAGE / LIMIT",
  MemPerc: "MEM %",
  NetIO: "NET I/O",
  BlockIO: "BLOCK I/O",
  PIDs: "PIDS",
  Node: "NODE",
} as const;

type Field = keyof typeof headings;

/** The fields that the table shows, by column title. */
const columns: Readonly<Record<string, Field>> = {
  Task: "Name",
  Node: "Node",
  CPU: "CPUPerc",
  Memory: "MemUsage",
  "Memory Share": "MemPerc",
  "Network I/O": "NetIO",
  "Block I/O": "BlockIO",
  PIDs: "PIDs",
};

function toValues(stats: TaskStats): Readonly<Record<Field, string>> {
  const pair = (left: number, right: number): string =>
    `${formatBytes(left)} / ${formatBytes(right)}`;
  const { memoryBytes: used, memoryBytesMax: limit } = stats;
  return {
    Container: stats.containerId,
    ID: stats.containerId,
    Name: stats.name,
    CPUPerc: `${stats.cpuPercent.toFixed(2)}%`,
    MemUsage: pair(used, limit),
    MemPerc: `${(limit === 0 ? 0 : (used / limit) * 100).toFixed(2)}%`,
    NetIO: pair(stats.receivedBytes, stats.sentBytes),
    BlockIO: pair(stats.readBytes, stats.writtenBytes),
    PIDs: String(stats.processes),
    Node: stats.node,
  };
}

export function toStatsTable(all: readonly TaskStats[]): Table {
  return {
    columns: Object.keys(columns),
    rows: all.map(toValues).map((values) => Object.values(columns).map((field) => values[field])),
    spares: ["Memory Share", "Block I/O", "Network I/O"],
  };
}

export function toStatsRows(all: readonly TaskStats[]): Rows {
  return { headings, rows: all.map((stats) => ({ values: toValues(stats) })) };
}
