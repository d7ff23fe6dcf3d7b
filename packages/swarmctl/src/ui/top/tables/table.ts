// The definition of a table, and its filtering and sorting.
import type { TopData } from "../data.ts";
import { filterRows } from "../filter.ts";
import type { TablePage, Target } from "../state.ts";
import type { Tone } from "../text.ts";

export interface Identified {
  readonly id: string;
}

export interface Column<Row> {
  readonly title: string;
  text(row: Row, data: TopData): string;
  tone?(row: Row, data: TopData): Tone;
  /** The sort key. Without it, the column sorts by its text. */
  rank?(row: Row, data: TopData, index: number): number;
  /** Figures are right-aligned, and a chart is not sortable. The filter searches neither. */
  readonly kind?: "figure" | "chart";
  /** On a narrow terminal, the column with the highest value is hidden first. */
  readonly hideOrder?: number;
  /** The Shift key that sorts by this column. */
  readonly key?: string;
}

export interface Table<Row extends Identified = Identified> {
  readonly columns: readonly Column<Row>[];
  /** Shown if there are no rows. */
  readonly empty: string;
  /** Returns the rows in their default order. */
  list(data: TopData, page: TablePage): readonly Row[];
  target(row: Row, page: TablePage): Target | undefined;
  /** Shown below the table for the selected row, unless its object has a problem. */
  detail?(row: Row): readonly string[];
}

/** Sorts `web-2` before `web-10`. */
export const compareNames: (left: string, right: string) => number = new Intl.Collator("en", {
  numeric: true,
}).compare;

const cache = new WeakMap<
  TopData,
  { readonly key: string; readonly rows: readonly Identified[] }
>();

/** Cached, so that moving the selection does not sort again. */
export function listRows(table: Table, data: TopData, page: TablePage): readonly Identified[] {
  const { view, scope, filter, sort, showsInactive } = page;
  const key = JSON.stringify([view, scope, filter, sort, showsInactive]);
  const cached = cache.get(data);
  if (cached?.key === key) return cached.rows;
  const fields = table.columns
    .filter(({ kind }) => kind === undefined)
    .map(
      ({ text }) =>
        (row: Identified) =>
          text(row, data),
    );
  let rows = filterRows(table.list(data, page), filter, fields);
  const column = table.columns.find(({ title }) => title === sort?.title);
  if (column !== undefined) rows = sortRows(rows, column, data, sort?.isDescending ? -1 : 1);
  cache.set(data, { key, rows });
  return rows;
}

function sortRows<Row>(
  rows: readonly Row[],
  { text, rank }: Column<Row>,
  data: TopData,
  sign: number,
): readonly Row[] {
  if (rank !== undefined) {
    const keys = new Float64Array(rows.map((row, index) => sign * rank(row, data, index)));
    return sortByKeys(rows, keys);
  }
  // Collation is slow, and long tables have few distinct values.
  return [...Map.groupBy(rows, (row) => text(row, data))]
    .sort(([left], [right]) => sign * compareNames(left, right))
    .flatMap(([, group]) => group);
}

/** A stable sort. The engine sorts plain numbers much faster than it calls a comparator. */
export function sortByKeys<Row>(rows: readonly Row[], keys: Float64Array): readonly Row[] {
  const ordered = keys.toSorted();
  const placed = new Uint32Array(rows.length);
  const sorted = [...rows];
  rows.forEach((row, index) => {
    const first = lowerBound(ordered, keys[index] ?? 0);
    const equals = placed[first] ?? 0;
    placed[first] = equals + 1;
    sorted[first + equals] = row;
  });
  return sorted;
}

function lowerBound(ordered: Float64Array, key: number): number {
  let low = 0;
  for (let high = ordered.length; low < high;) {
    const middle = (low + high) >>> 1;
    if ((ordered[middle] ?? 0) < key) low = middle + 1;
    else high = middle;
  }
  return low;
}
