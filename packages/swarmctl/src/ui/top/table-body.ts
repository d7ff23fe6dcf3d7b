// A table page: the visible rows, warnings about the data, and details of the selected row.
import type { ConsoleSize } from "../../view-model/session.ts";
import type { Body } from "./body.ts";
import { describeFailure, excerptOf, type TopData } from "./data.ts";
import { clamp, firstRow, type TablePage, type ViewName } from "./state.ts";
import { layOut } from "./tables/layout.ts";
import { nodeTable, problemTable, serviceTable, stackTable } from "./tables/live-tables.ts";
import { isQueryView, queryTables } from "./tables/query-tables.ts";
import { type Identified, listRows, type Table } from "./tables/table.ts";
import { containerTable, taskTable } from "./tables/task-table.ts";
import { type Line, type Span, span, toHeight, wrap } from "./text.ts";
import { explanationLines } from "./text-body.ts";

export const tables: Readonly<Record<ViewName, Table>> = {
  problems: problemTable,
  stacks: stackTable,
  services: serviceTable,
  tasks: taskTable,
  containers: containerTable,
  nodes: nodeTable,
  ...queryTables,
};

/** A lower body has no room for details. */
const detailedRowsMin = 14;
const detailRows = 5;

export function tableBody(page: TablePage, data: TopData, size: ConsoleSize): Body {
  const table = tables[page.view];
  const rows = listRows(table, data, page);
  const index = findSelected(rows, page);
  const selected = rows[index];
  const note = size.rows > 3 ? noteOf(page, data) : "";
  const below = [
    ...(note === "" ? [] : [[span(` ${note}`, "warning")]]),
    ...details(page, selected, data, size),
  ];
  const pageSize = Math.max(1, size.rows - below.length - 1);
  const offset = clamp(
    Math.max(page.offset, index - pageSize + 1),
    Math.min(index, rows.length - pageSize),
  );
  const visible = rows.slice(offset, offset + pageSize);
  const { lines, shown } = layOut(
    { columns: table.columns, rows: visible, selected, sort: page.sort },
    data,
    size.columns,
  );
  const move = (distance: number): TablePage => {
    const next = clamp(index + distance, rows.length - 1);
    const row = rows[next];
    // Keep the selection while the rows are loading.
    if (row === undefined) return page;
    // At the top of the events or of a ranking, the user is watching for what comes first.
    const staysFirst =
      next === 0 &&
      (page.view === "events" || (page.sort !== undefined && page.selected === firstRow));
    return { ...page, offset, selected: staysFirst ? firstRow : { id: row.id, index: next } };
  };
  const listed = rows.length > 0 ? lines : wrap(emptyText(page, data), size.columns, span("  "));
  return {
    page: move(0),
    lines: [...toHeight(listed, pageSize + 1), ...below],
    status: rows.length === 0 ? "" : `${index + 1}/${rows.length}`,
    pageSize,
    move,
    target: selected && table.target(selected, page),
    quotedId: selected && data.mirror.problems.rows.get(selected.id)?.taskId,
    visibleIds: visible.map(({ id }) => id),
    sortTitles: shown.filter(({ kind }) => kind !== "chart").map(({ title }) => title),
  };
}

function findSelected(rows: readonly Identified[], { selected: { id, index } }: TablePage): number {
  if (id === firstRow.id) return 0;
  const found = rows[index]?.id === id ? index : rows.findIndex((row) => row.id === id);
  return found === -1 ? clamp(index, rows.length - 1) : found;
}

function emptyText({ view, filter }: TablePage, { answers }: TopData): Span {
  if (isQueryView(view)) {
    const answer = answers[view];
    if (answer === undefined) return span("Loading…", "dim");
    if (!answer.ok) return span(describeFailure(answer.failure), "bad");
  }
  return span(
    filter === "" ? tables[view].empty : "No rows match the filter. Press Esc to clear it.",
    "dim",
  );
}

function noteOf({ view }: TablePage, { answers, totals, ranking, trends }: TopData): string {
  if (view === "problems" || view === "stacks") return "";
  if (!isQueryView(view)) return ranking.note || totals.note || trends.note;
  const answer = answers[view];
  return answer?.ok ? answer.value.notes.join("; ") : "";
}

/** The height does not depend on the row, so that the table stays in place. */
function details(
  { view }: TablePage,
  row: Identified | undefined,
  data: TopData,
  { columns, rows }: ConsoleSize,
): readonly Line[] {
  const { detail } = tables[view];
  if (row === undefined || rows < detailedRowsMin || (detail === undefined && view !== "problems"))
    return [];
  const problem = data.mirror.problems.rows.get(row.id);
  const height = view === "problems" ? Math.floor(rows / 2) : detailRows;
  const lines = problem
    ? explanationLines(problem, columns, excerptOf(data, problem.taskId), height - 1)
    : (detail?.(row) ?? []).flatMap((text) =>
        text === "" ? [] : wrap(span(text), columns, span(" ")),
      );
  return toHeight([[span("─".repeat(columns), "dim")], ...lines], height);
}
