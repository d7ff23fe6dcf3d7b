import { formatBytes } from "../../../../format/quantity.ts";
import type { UsageById } from "../../../../view-model/usage.ts";
import { Sparkline } from "../components/status.tsx";
import type { Column } from "../components/table.tsx";
import { formatPercent } from "../data/usage.ts";

/** CPU and memory of services or tasks. `trends` adds a sparkline. */
export function usageColumns(
  usage: UsageById,
  trends?: UsageById,
): readonly Column<{ readonly id: string }>[] {
  const latest = (id: string) => usage.get(id)?.latest;
  return [
    {
      title: "CPU",
      width: trends ? 126 : 76,
      from: "medium",
      sortBy: ({ id }) => latest(id)?.cpuCores ?? -1,
      cell: ({ id }) => {
        const sample = latest(id);
        const values = trends?.get(id)?.history.map(({ cpuCores }) => cpuCores) ?? [];
        return sample ? (
          <span className="measure">
            <span>{formatPercent(sample.cpuCores)}</span>
            <Sparkline values={values} floor={0.02} />
          </span>
        ) : (
          "–"
        );
      },
    },
    {
      title: "Memory",
      width: 88,
      from: "medium",
      sortBy: ({ id }) => latest(id)?.memoryBytes ?? -1,
      cell: ({ id }) => {
        const sample = latest(id);
        return sample ? formatBytes(sample.memoryBytes) : "–";
      },
    },
  ];
}
