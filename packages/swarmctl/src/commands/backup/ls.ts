import { type FilterKeys, filterObjects, prefixKey } from "../../cli/filters/filter-key.ts";
import { type ListFlags, listFlags, showsTable, writeList } from "../../cli/print/output-flags.ts";
import {
  type ListedBackup,
  toBackupTable,
  toListedBackup,
} from "../../format/local-data/backup-tables.ts";
import { loadVerifications } from "../../operations/backups/failed-backups.ts";
import { findDeployerStacks, outsideStacks } from "../../operations/caller-rights.ts";
import { type AnyCommand, defineCommand } from "../../operations/command/define-command.ts";

const keys: FilterKeys<ListedBackup> = {
  service: prefixKey(({ service }) => service),
  lineage: prefixKey(({ lineage }) => lineage),
};

export const backupLs: AnyCommand = defineCommand<ListFlags & { readonly all: boolean }>({
  summary: "List the backups in the repository, oldest first",
  moreArguments: [{ name: "service", completes: "service" }],
  flags: {
    ...listFlags(keys),
    all: {
      kind: "switch",
      short: "a",
      summary:
        "include the backups that are not part of this swarm's history, and those of other swarms",
    },
  },
  async run(context, { more: [service = ""], flags }) {
    const { backups } = await context.client.call("ListBackups", {
      service,
      all: flags.all === true,
    });
    const granted =
      service && backups.length === 0 ? await findDeployerStacks(context.client) : undefined;
    if (granted?.every((stack) => !service.startsWith(`${stack}_`)))
      throw outsideStacks(`cannot list the backups of ${service}`, granted);
    if (service && backups.length === 0 && showsTable(flags))
      context.tell(
        "No service of that name has backups. 'swarmctl backup ls --all' lists them all.\n",
      );
    const verifications = await loadVerifications(context);
    const listed = backups.map((it) => toListedBackup(it, verifications.get(it.service)));
    const objects = filterObjects(keys, flags.filter, listed);
    const makeTable = () => toBackupTable(objects, context.nowMs);
    await writeList(context, flags, { objects, makeTable });
  },
});
