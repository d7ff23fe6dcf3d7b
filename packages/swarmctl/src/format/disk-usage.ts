// Disk usage of nodes, as reported by their engines. The totals match `docker system df` of Docker 29.
import { formatBytes, sum } from "./quantity.ts";
import type { Rows } from "./rows/row.ts";
import type { Table } from "./table.ts";

/** The fields of the engine's response that are used here. Empty lists are null. */
export interface EngineDiskUsage {
  readonly LayersSize?: number;
  readonly Images?: readonly ImageUsage[] | null;
  readonly Containers?: readonly { readonly State: string; readonly SizeRw?: number }[] | null;
  readonly Volumes?:
    | readonly {
        readonly UsageData?: { readonly Size: number; readonly RefCount: number } | null;
      }[]
    | null;
  readonly BuildCache?:
    | readonly { readonly Size: number; readonly InUse: boolean; readonly Shared: boolean }[]
    | null;
}

interface ImageUsage {
  readonly Containers: number;
  readonly Size: number;
  readonly SharedSize: number;
}

/** The usage of one resource type on one node. */
export interface DiskUsage {
  /** The node ID. */
  readonly id: string;
  readonly node: string;
  readonly type: "Images" | "Containers" | "Local Volumes" | "Build Cache";
  readonly total: number;
  readonly active: number;
  readonly bytes: number;
  /** The space that the `docker ... prune` commands would free. */
  readonly reclaimableBytes: number;
}

const activeStates: ReadonlySet<string> = new Set(["running", "paused", "restarting"]);

export function toDiskUsage(
  node: Pick<DiskUsage, "id" | "node">,
  usage: EngineDiskUsage,
): readonly DiskUsage[] {
  const images = usage.Images ?? [];
  const layers = usage.LayersSize ?? 0;
  const usedImages = images.filter(({ Containers }) => Containers > 0);
  const unusedImages = images.filter(({ Containers }) => Containers === 0);
  // A size of -1 means unknown.
  const own = ({ Size, SharedSize }: ImageUsage): number =>
    Size < 0 || SharedSize < 0 ? 0 : Size - SharedSize;
  const containers = (usage.Containers ?? []).map(({ State, SizeRw = 0 }) => ({
    isActive: activeStates.has(State.toLowerCase()),
    bytes: SizeRw,
  }));
  const volumes = (usage.Volumes ?? []).map(({ UsageData }) => ({
    isActive: (UsageData?.RefCount ?? 0) > 0,
    bytes: Math.max(0, UsageData?.Size ?? 0),
  }));
  const cache = (usage.BuildCache ?? []).map(({ Size, InUse, Shared }) => ({
    isActive: InUse,
    bytes: Shared ? 0 : Size,
  }));
  return [
    {
      ...node,
      type: "Images",
      total: images.length,
      active: usedImages.length,
      bytes: layers,
      // The engine does not say which images share a layer, so shared layers count only if no image is in use.
      reclaimableBytes: usedImages.length === 0 ? layers : Math.min(layers, sum(unusedImages, own)),
    },
    { ...node, type: "Containers", ...count(containers) },
    { ...node, type: "Local Volumes", ...count(volumes) },
    { ...node, type: "Build Cache", ...count(cache) },
  ];
}

function count(
  things: readonly { readonly isActive: boolean; readonly bytes: number }[],
): Pick<DiskUsage, "total" | "active" | "bytes" | "reclaimableBytes"> {
  const idle = things.filter(({ isActive }) => !isActive);
  return {
    total: things.length,
    active: things.length - idle.length,
    bytes: sum(things, ({ bytes }) => bytes),
    reclaimableBytes: sum(idle, ({ bytes }) => bytes),
  };
}

function toCells({ total, active, bytes, reclaimableBytes }: DiskUsage): readonly string[] {
  const share = bytes === 0 ? "" : ` (${Math.round((reclaimableBytes / bytes) * 100)}%)`;
  const reclaimable = `${formatBytes(reclaimableBytes)}${share}`;
  return [String(total), String(active), formatBytes(bytes), reclaimable];
}

export function toDiskTable(all: readonly DiskUsage[]): Table {
  const columns = ["Node", "Type", "Total", "Active", "Size", "Reclaimable"];
  return { columns, rows: all.map((usage) => [usage.node, usage.type, ...toCells(usage)]) };
}

/** Docker's field names, plus `Node`. */
const headings = {
  Type: "TYPE",
  TotalCount: "TOTAL",
  Active: "ACTIVE",
  Size: "SIZE",
  Reclaimable: "RECLAIMABLE",
  Node: "NODE",
} as const;

export function toDiskRows(all: readonly DiskUsage[]): Rows {
  const rows = all.map((usage) => {
    const [TotalCount = "", Active = "", Size = "", Reclaimable = ""] = toCells(usage);
    const values = { Type: usage.type, TotalCount, Active, Size, Reclaimable, Node: usage.node };
    return { values };
  });
  return { headings, rows };
}
