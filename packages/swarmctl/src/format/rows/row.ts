import { compareText } from "@swarmkit/spec";
import type { Table } from "../table.ts";

// The data that list templates receive, with Docker's field names and value formats.

type Values = Readonly<Record<string, string | boolean>>;

/** One object of a list. */
export interface Row<T extends Values = Values> {
  readonly values: T;
  /** Backs `.Labels` and `.Label "key"`, in lists that support them. */
  readonly labels?: Readonly<Record<string, string>>;
}

/** The input of a list template. */
export interface Rows {
  /** The column headings for the `table` directive. */
  readonly headings: Readonly<Record<string, string>>;
  readonly rows: readonly Row[];
}

/** A row with one value per heading. */
export type RowOf<Headings> = Row<{ readonly [Key in keyof Headings]: string | boolean }>;

/** Converts `READY` to `Ready`. */
export function toWord(name: string): string {
  return name.charAt(0).toUpperCase() + name.slice(1).toLowerCase();
}

/** Formats labels as `a=1,b=2`. */
export function joinLabels(labels: Readonly<Record<string, string>>): string {
  const texts = Object.entries(labels).map(([key, value]) => `${key}=${value}`);
  return texts.sort(compareText).join(",");
}

/** A list whose template fields are its column titles without spaces, such as `LastRun`. */
export function tableToRows({ columns, rows }: Table): Rows {
  const byField = (cells: readonly string[]): Readonly<Record<string, string>> =>
    Object.fromEntries(
      columns.map((title, index) => [title.replaceAll(" ", ""), cells[index] ?? ""]),
    );
  return {
    headings: byField(columns.map((title) => title.toUpperCase())),
    rows: rows.map((cells) => ({ values: byField(cells), labels: {} })),
  };
}
