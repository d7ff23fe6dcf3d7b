// Formats rows with a --format template. Loaded on demand, because most lists do not need the template engine.
import { compareText } from "@swarmkit/spec";
import {
  headingFunctions,
  type OutputFormat,
  type Parsed,
  parsed,
  parseEach,
  parseOutputFormat,
  type TemplateFields,
  type TemplateValue,
} from "@swarmkit/spec/template";
import { toPrintable, toPrintableLines } from "../printable.ts";
import { alignCells, isWithin, joinLines, shortenId, type TableLayout } from "../table.ts";
import type { Row, Rows } from "./row.ts";

export interface RowsOptions {
  readonly isTable: boolean;
  /** Whether control characters in values must be escaped. */
  readonly isTerminal: boolean;
  readonly widthMax: number;
}

/** Docker's layout, and a narrower one for when that does not fit. */
const layout: TableLayout = { cellWidthMin: 10, padding: 3 };
const narrowLayout: TableLayout = { cellWidthMin: 0, padding: 2 };

/** Returns the formatted text or a template error. */
export function formatRows(
  template: string,
  { headings, rows }: Rows,
  { isTable, isTerminal, widthMax }: RowsOptions,
): Parsed<string> {
  const format = parseOutputFormat(template);
  if (!format.ok) return format;
  const clean = isTable ? toPrintable : isTerminal ? toPrintableLines : (text: string) => text;
  const dots = rows.map((row) => toDot(row, clean));
  const texts = parseEach(dots, format.value);
  if (!texts.ok) return texts;
  if (!isTable) return parsed(joinLines(texts.value));
  const heading = formatHeading(template, headings);
  const lines = align([...heading, ...texts.value], layout);
  if (isWithin(lines, widthMax)) return parsed(joinLines(lines));
  const shorter = parseEach(dots.map(withShortId), format.value);
  if (!shorter.ok) return shorter;
  return parsed(joinLines(align([...heading, ...shorter.value], narrowLayout)));
}

/** Omits the header if the template fails on the headings, for example because it compares numbers. */
function formatHeading(template: string, headings: Rows["headings"]): readonly string[] {
  const format = parseOutputFormat(template, headingFunctions);
  const label = { call: ([key]: readonly TemplateValue[]) => parsed(toHeading(String(key ?? ""))) };
  const heading = format.ok ? format.value({ fields: { ...headings, Label: label } }) : format;
  return heading.ok ? [heading.value] : [];
}

/** As in Docker, a label's heading is the last part of its key. */
function toHeading(key: string): string {
  return key.slice(key.lastIndexOf(".") + 1).replace(/[-_]/g, " ");
}

function toDot({ values, labels }: Row, clean: (text: string) => string): TemplateFields {
  const fields = Object.entries(values)
    // Docker's JSON output sorts the fields by name.
    .sort(([left], [right]) => compareText(left, right))
    .map(([name, value]) => [name, typeof value === "string" ? clean(value) : value] as const);
  if (labels === undefined) return { fields: Object.fromEntries(fields) };
  const findLabel: OutputFormat = (key) =>
    parsed(typeof key === "string" && Object.hasOwn(labels, key) ? clean(labels[key] ?? "") : "");
  const label = { call: ([key = ""]: readonly TemplateValue[]) => findLabel(key) };
  return { fields: { ...Object.fromEntries(fields), Label: label } };
}

function withShortId(dot: TemplateFields): TemplateFields {
  return { fields: { ...dot.fields, ID: shortenId(String(dot.fields["ID"] ?? "")) } };
}

function align(texts: readonly string[], cells: TableLayout): readonly string[] {
  const lines = texts.flatMap((text) => text.split("\n"));
  return alignCells(
    lines.map((line) => line.split("\t")),
    cells,
  );
}
