import {
  type FormatFlags,
  formatFlags,
  showsTable,
  writeList,
} from "../../cli/print/output-flags.ts";
import { toStatusTable } from "../../format/local-data/backup-tables.ts";
import { toPrintable } from "../../format/printable.ts";
import { loadBackupStatuses } from "../../operations/backups/load-statuses.ts";
import { type AnyCommand, defineCommand } from "../../operations/command/define-command.ts";

export const backupStatus: AnyCommand = defineCommand<FormatFlags>({
  summary: "Show each service's latest backup, and the services that have none",
  flags: formatFlags,
  async run(context, { flags }) {
    const { nowMs, tell } = context;
    const { loadNotes, location, statuses: objects } = await loadBackupStatuses(context);
    await writeList(context, flags, { objects, makeTable: () => toStatusTable(objects, nowMs) });
    if (!showsTable(flags)) return;
    for (const note of await loadNotes()) tell(`${toPrintable(note)}\n`);
    tell(
      location === undefined
        ? "Backups are not enabled; run 'swarmctl backup enable LOCATION'\n"
        : `Repository: ${toPrintable(location)}\n`,
    );
  },
});
