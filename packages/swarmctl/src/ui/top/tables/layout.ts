// Fits the visible rows of a table to the terminal's width.
import type { TopData } from "../data.ts";
import type { Sort } from "../state.ts";
import { fit, type Line, plainText, span, widthOf } from "../text.ts";
import type { Column } from "./table.ts";

const gap = "  ";
/** Columns are hidden before a longer text is cut below this width. */
const readableWidth = 24;

interface Placed<Row> {
  readonly column: Column<Row>;
  readonly heading: string;
  readonly cells: readonly string[];
  width: number;
}

export interface Grid<Row> {
  readonly columns: readonly Column<Row>[];
  readonly rows: readonly Row[];
  readonly selected: Row | undefined;
  readonly sort: Sort | undefined;
}

/** Returns the heading line and one line for each row, and the columns that fit. */
export function layOut<Row>(
  { columns, rows, selected, sort }: Grid<Row>,
  data: TopData,
  width: number,
): { readonly lines: readonly Line[]; readonly shown: readonly Column<Row>[] } {
  const measured = columns.map((column) => {
    const arrow = sort?.isDescending ? "↓" : "↑";
    const heading = column.title + (column.title === sort?.title ? arrow : "");
    const cells = rows.map((row) => column.text(row, data));
    return {
      column,
      heading,
      cells,
      width: Math.min(width, Math.max(heading.length, ...cells.map(widthOf))),
    };
  });
  const placed = fitColumns(measured, width, sort);
  const pad = (text: string, each: Placed<Row>): string =>
    gap + fit(text, each.width, each.column.kind === "figure");
  const lines = rows.map((row, index) => {
    const line = placed.map((each) =>
      span(pad(each.cells[index] ?? "", each), each.column.tone?.(row, data)),
    );
    return row === selected ? [span(fit(`>${plainText(line).slice(1)}`, width), "selected")] : line;
  });
  return {
    lines: [placed.map((each) => span(pad(each.heading, each), "strong")), ...lines],
    shown: placed.map(({ column }) => column),
  };
}

function fitColumns<Row>(
  all: readonly Placed<Row>[],
  width: number,
  sort: Sort | undefined,
): readonly Placed<Row>[] {
  let placed = all;
  const total = (limit: number): number =>
    placed.reduce((sum, each) => sum + gap.length + Math.min(each.width, limit), 0);
  const hidable = all
    .filter(({ column }) => column.hideOrder !== undefined && column.title !== sort?.title)
    .sort((left, right) => (left.column.hideOrder ?? 0) - (right.column.hideOrder ?? 0));
  for (const hidden of hidable.reverse()) {
    if (total(readableWidth) > width) placed = placed.filter((each) => each !== hidden);
  }
  for (let excess = total(width) - width; excess > 0; excess -= 1) {
    placed.reduce((widest, each) => (each.width >= widest.width ? each : widest)).width -= 1;
  }
  return placed;
}
