import type { Summary } from "./statistics.ts";

/** One row of the results table. */
export interface Figure {
  readonly name: string;
  /** `ms`, `MiB`, `B`, `1/s`, `×` for a ratio within the same run, or empty for a count. */
  readonly unit: string;
  readonly summary: Summary;
}

/** Formats the results as a Markdown table. */
export function formatTable(figures: readonly Figure[]): string {
  const head = ["Figure", "Unit", "Min", "Median", "Max"];
  const rows = figures.map(({ name, unit, summary }) => {
    const { min, median, max } = summary;
    return [name, unit, ...[min, median, max].map(formatNumber)];
  });
  const widths = head.map((title, column) =>
    Math.max(title.length, ...rows.map((row) => row[column]?.length ?? 0)),
  );
  const isNumber = (column: number): boolean => column >= 2;
  const pad = (cell: string, column: number): string =>
    isNumber(column) ? cell.padStart(widths[column] ?? 0) : cell.padEnd(widths[column] ?? 0);
  const rule = widths.map((width, column) =>
    isNumber(column) ? `${"-".repeat(width - 1)}:` : "-".repeat(width),
  );
  const lines = [head.map(pad), rule, ...rows.map((row) => row.map(pad))];
  return `${lines.map((cells) => `| ${cells.join(" | ")} |`).join("\n")}\n`;
}

function formatNumber(value: number): string {
  return value >= 100 ? value.toFixed(0) : value >= 10 ? value.toFixed(1) : value.toFixed(2);
}
