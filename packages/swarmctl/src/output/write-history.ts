import type { Revision } from "@swarmkit/spec/releases";
import { formatRelative } from "../format/time.ts";
import type { CommandContext } from "../framework/context.ts";
import type { FlagValues } from "../framework/define-command.ts";
import { type FormatFlags, writeList } from "./output-flags.ts";

export interface ListedRevision extends Revision {
  readonly changes: string;
}

const headings = {
  Revision: "REVISION",
  Created: "CREATED",
  Cause: "CAUSE",
  Outcome: "OUTCOME",
  Changes: "CHANGES",
} as const;

/** Prints the history of a service or a stack. */
export async function writeHistory(
  context: CommandContext,
  flags: FlagValues<FormatFlags>,
  revisions: readonly ListedRevision[],
): Promise<void> {
  const rows = revisions.map(({ cause, changes, createdAt, number, outcome }) => ({
    Revision: String(number),
    Created: formatRelative(createdAt, context.nowMs),
    Cause: cause,
    Outcome: outcome,
    Changes: changes,
  }));
  await writeList(context, flags, {
    objects: revisions.map(({ cause, changes, createdAt, number, outcome }) => ({
      id: String(number),
      createdAt: createdAt === 0 ? undefined : new Date(createdAt).toISOString(),
      cause,
      outcome,
      changes,
    })),
    makeTable: () => ({
      columns: Object.keys(headings),
      rows: rows.map((row) => Object.values(row)),
      spares: ["Changes"],
    }),
    makeRows: async () => ({ headings, rows: rows.map((values) => ({ values })) }),
  });
}
