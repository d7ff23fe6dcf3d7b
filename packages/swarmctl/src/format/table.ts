import { toPrintable } from "./printable.ts";
import { shortenDigests } from "./style.ts";

/** Column headers and rows of cells. */
export interface Table {
  readonly columns: readonly string[];
  readonly rows: readonly (readonly string[])[];
  readonly layout?: TableLayout;
  /** Columns to drop, in this order, if the table is too wide. */
  readonly spares?: readonly string[] | undefined;
  /** A column that only a terminal shows, because scripts read the table without it. */
  readonly extra?: string;
}

/** Minimum cell width and padding, as in Go's tabwriter. */
export interface TableLayout {
  readonly cellWidthMin: number;
  readonly padding: number;
}

const listLayout: TableLayout = { cellWidthMin: 0, padding: 2 };

/** Length of a truncated ID, as in Docker. */
export const shownIdCharacters = 12;

export function shortenId(id: string): string {
  return id.slice(0, shownIdCharacters);
}

/** By column, how to shorten a cell on a narrow terminal while keeping it identifiable. */
const shorteners: Readonly<Record<string, (cell: string) => string>> = {
  ID: shortenId,
  "Task ID": shortenId,
  Image: (image) => image.replace(/@sha256:\w+$/, ""),
};

/**
 * Formats a header, a row of dashes and the rows, with aligned columns and no trailing spaces. With `widthMax`, digests
 * are short, and a wider table is narrowed as far as possible: IDs are truncated, optional columns are dropped, and
 * errors move below their rows.
 */
export function formatTable(given: Table, widthMax: number = Infinity): string {
  const isPiped = given.extra !== undefined && widthMax === Infinity;
  const whole = isPiped ? { ...given, ...leaveOut(given, given.extra) } : given;
  const table =
    widthMax === Infinity
      ? whole
      : { ...whole, rows: whole.rows.map((row) => row.map(shortenDigests)) };
  let lines = toLines(table);
  let narrower = table;
  const leaveOutSpares = (table.spares ?? []).map((name) => (from: Table) => leaveOut(from, name));
  for (const step of [shortenCells, ...leaveOutSpares]) {
    if (isWithin(lines, widthMax)) return joinLines(lines);
    narrower = step(narrower);
    lines = toLines(narrower);
  }
  const errorIndex = table.columns.indexOf("Error");
  if (errorIndex === -1 || isWithin(lines, widthMax)) return joinLines(lines);
  const errors = ["", "", ...table.rows.map((row) => toPrintable(row[errorIndex] ?? ""))];
  const others = toLines(leaveOut(narrower, "Error"));
  return joinLines(
    others.flatMap((line, index) => (errors[index] ? [line, `  ${errors[index]}`] : line)),
  );
}

/** Also resets the padding to the default. */
function shortenCells({ columns, rows }: Table): Table {
  const shorten = (cell: string, index: number): string =>
    shorteners[columns[index] ?? ""]?.(cell) ?? cell;
  return { columns, rows: rows.map((row) => row.map(shorten)) };
}

function leaveOut({ columns, rows }: Table, name: string): Table {
  const isKept = (_: string, index: number): boolean => columns[index] !== name;
  return { columns: columns.filter(isKept), rows: rows.map((row) => row.filter(isKept)) };
}

export function isWithin(lines: readonly string[], widthMax: number): boolean {
  return lines.every((line) => countCharacters(line) <= widthMax);
}

export function joinLines(lines: readonly string[]): string {
  return lines.map((line) => `${line}\n`).join("");
}

function toLines({ columns, rows, layout = listLayout }: Table): readonly string[] {
  const dashes = columns.map((column) => "-".repeat(column.length));
  return alignCells([columns, dashes, ...rows.map((row) => row.map(toPrintable))], layout);
}

/** Pads each column to the width of its widest cell. */
export function alignCells(
  lines: readonly (readonly string[])[],
  layout: TableLayout,
): readonly string[] {
  const columnCount = lines.reduce((most, cells) => Math.max(most, cells.length), 0);
  const widths = Array.from({ length: columnCount }, (_, index) =>
    columnWidth(lines, index, layout),
  );
  return lines.map((cells) => formatLine(cells, widths));
}

function columnWidth(
  lines: readonly (readonly string[])[],
  index: number,
  { cellWidthMin, padding }: TableLayout,
): number {
  let width = 0;
  for (const cells of lines) width = Math.max(width, countCharacters(cells[index] ?? ""));
  return Math.max(cellWidthMin, width + padding);
}

function formatLine(cells: readonly string[], widths: readonly number[]): string {
  let line = "";
  for (const [index, cell] of cells.entries()) {
    const isLast = index === cells.length - 1;
    const fill = isLast ? 0 : (widths[index] ?? 0) - countCharacters(cell);
    line += cell + " ".repeat(Math.max(0, fill));
  }
  return line.trimEnd();
}

/** Counts code points rather than UTF-16 units. Double-width characters are not accounted for. */
function countCharacters(text: string): number {
  if (!/[\ud800-\udbff]/.test(text)) return text.length;
  let count = 0;
  for (const _ of text) count += 1;
  return count;
}
