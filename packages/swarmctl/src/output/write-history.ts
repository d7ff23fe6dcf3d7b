import type { Revision } from "@swarmkit/spec/releases";
import { formatRelative } from "../format/time.ts";
import type { CommandContext } from "../framework/context.ts";
import type { FlagValues } from "../framework/define-command.ts";
import { type FormatFlags, writeList } from "./output-flags.ts";

export interface ListedRevision extends Revision {
  readonly changes: string;
}

/** Prints the history of a service or a stack. */
export async function writeHistory(
  context: CommandContext,
  flags: FlagValues<FormatFlags>,
  revisions: readonly ListedRevision[],
): Promise<void> {
  await writeList(context, flags, {
    objects: revisions.map(({ cause, changes, createdAt, number, outcome }) => ({
      id: String(number),
      createdAt: createdAt === 0 ? undefined : new Date(createdAt).toISOString(),
      cause,
      outcome,
      changes,
    })),
    makeTable: () => ({
      columns: ["Revision", "Created", "Cause", "Outcome", "Changes"],
      rows: revisions.map(({ cause, changes, createdAt, number, outcome }) => [
        String(number),
        formatRelative(createdAt, context.nowMs),
        cause,
        outcome,
        changes,
      ]),
      spares: ["Changes"],
    }),
  });
}
