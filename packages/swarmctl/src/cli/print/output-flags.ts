// Output flags and printing for list commands.

import { usageError } from "../../base/errors.ts";
import { noComma } from "../../base/parse/commas.ts";
import { type Filters, parseFilters } from "../../base/parse/filters.ts";
import {
  type ListFormat,
  parseListFormat,
  type RowTemplate,
} from "../../base/parse/list-format.ts";
import { formatJsonLine } from "../../format/json.ts";
import type { Rows } from "../../format/rows/row.ts";
import { tableToRows } from "../../format/rows/row.ts";
import { tableStyle } from "../../format/style.ts";
import { formatTable, type Table } from "../../format/table.ts";
import type { CommandContext } from "../../operations/command/context.ts";
import type {
  FlagRecords,
  FlagValues,
  SwitchFlag,
} from "../../operations/command/define-command.ts";
import type { FilterKeys } from "../filters/filter-key.ts";

export interface ListFlags {
  readonly filter: Filters;
  readonly format: ListFormat;
  readonly quiet: boolean;
  readonly noTrunc: boolean;
}

/** Flags of list commands that take no filters. */
export type FormatFlags = Pick<ListFlags, "format" | "noTrunc">;

export const formatFlags: FlagRecords<FormatFlags> = {
  format: {
    kind: "value",
    placeholder: "format",
    summary: "output format: table, json (one object per line), or a template (default table)",
    choices: ["table", "json"],
    parse: parseListFormat,
  },
  noTrunc: { kind: "switch", summary: "do not truncate output to the terminal width" },
};

/** Returns the flags of a list command that supports the given filter keys. */
export function listFlags<T>(keys: FilterKeys<T>): FlagRecords<ListFlags> {
  return {
    quiet: { kind: "switch", short: "q", summary: "print only IDs" },
    format: formatFlags.format,
    filter: {
      kind: "list",
      short: "f",
      placeholder: "key=value",
      summary: `filter the list by: ${Object.keys(keys).join(", ")}`,
      choices: Object.entries(keys).flatMap(([key, { words = [""] }]) =>
        words.map((word) => `${key}=${word}`),
      ),
      commas: noComma,
      parse: (items) => parseFilters(items, keys),
    },
    noTrunc: formatFlags.noTrunc,
  };
}

/** For task lists that hide task history by default. */
export const allTasksFlag: SwitchFlag = {
  kind: "switch",
  short: "a",
  summary: "show all tasks, including task history",
};

export interface UsageFlags {
  readonly usage: boolean;
}

export const usageFlags: FlagRecords<UsageFlags> = {
  usage: { kind: "switch", summary: "show CPU, memory, disk and network usage" },
};

/** A list in each output format. Only the requested format is built. */
export interface Listing {
  readonly objects: readonly ({ readonly id: string } | { readonly name: string })[];
  readonly makeTable: () => Table;
  /** Builds the rows for a --format template. By default, its fields are the columns of the table. */
  readonly makeRows?: () => Promise<Rows>;
}

/** Prints a list in the format that the flags select. Throws CliError for an invalid template. */
export async function writeList(
  context: CommandContext,
  flags: FlagValues<ListFlags>,
  { objects, makeTable, makeRows }: Listing,
): Promise<void> {
  const { write } = context;
  const { format = "table" } = flags;
  const widthMax = flags.noTrunc === true ? Infinity : context.widthMax;
  if (flags.quiet === true)
    write(objects.map((one) => `${"id" in one ? one.id : one.name}\n`).join(""));
  else if (format === "json") write(objects.map(formatJsonLine).join(""));
  else if (format === "table") write(formatTable(makeTable(), widthMax), tableStyle);
  else
    write(
      await formatByTemplate(format, (await makeRows?.()) ?? tableToRows(makeTable()), {
        ...context,
        widthMax,
      }),
    );
}

async function formatByTemplate(
  { template, isTable }: RowTemplate,
  rows: Rows,
  { outputs, widthMax }: Pick<CommandContext, "outputs" | "widthMax">,
): Promise<string> {
  const { formatRows } = await import("../../format/rows/format-rows.ts");
  const { isTerminal } = outputs.stdout;
  const text = formatRows(template, rows, { isTable, isTerminal, widthMax });
  if (text.ok) return text.value;
  const what = `invalid template "${template}" for --format`;
  const { nodeUsageColumns } = await import("../../format/usage.ts");
  const needsUsage =
    !("CPUPerc" in rows.headings) &&
    nodeUsageColumns.some(({ field }) => text.message.includes(field));
  const remedy = needsUsage
    ? "usage fields need 'node ls --usage' or 'service ps --usage'"
    : "use '{{json .}}' to see all fields";
  throw usageError(what, text.message, remedy);
}

/** Whether the list is printed for people, who also get notes about it. */
export function showsTable({ format = "table", quiet }: FlagValues<ListFlags>): boolean {
  return quiet !== true && format === "table";
}
