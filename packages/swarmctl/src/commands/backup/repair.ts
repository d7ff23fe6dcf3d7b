import { listRecords } from "@swarmkit/proto/records";
import { type CheckRecord, statusRecords, swarmKey } from "@swarmkit/spec/backups";
import { CliError } from "../../base/errors.ts";
import { toListedBackup } from "../../format/local-data/backup-tables.ts";
import { toPrintable } from "../../format/printable.ts";
import { awaitCheck, failIfDamaged } from "../../operations/backups/await-jobs.ts";
import type { CommandContext } from "../../operations/command/context.ts";
import { type AnyCommand, defineCommand } from "../../operations/command/define-command.ts";

interface Flags {
  readonly force: boolean;
  readonly detach: boolean;
}

export const backupRepair: AnyCommand = defineCommand<Flags>({
  summary: "Repair the backup repository, and save the live data again",
  flags: {
    force: {
      kind: "switch",
      short: "f",
      summary: "give up the backups that an earlier repair has reported as lost or at risk",
    },
    detach: { kind: "switch", short: "d", summary: "exit without waiting for the result" },
  },
  async run(context, { flags }) {
    const { client, report } = context;
    await client.call("CheckBackups", { repair: true, force: flags.force ?? false });
    if (flags.detach === true) return;
    const what = "the repair is incomplete";
    const check = await awaitCheck(context, "the repair", what);
    const fail = (why: string, remedy: string) => new CliError("failed", { what, why, remedy });
    await writeFates(context, check);
    const unsaved = (await listRecords(client, statusRecords)).filter(
      ({ key, record }) =>
        record.error !== "" &&
        (key === swarmKey || (record.serviceId && (record.schedule || record.backupId))),
    );
    for (const { key, record } of unsaved)
      report({ kind: "info", text: `Not saved: ${key}: ${record.error}` });
    if (check.lostIds.length > 0)
      throw fail(
        "the lost backups lack data, and no old backup expires while they exist",
        "to remove them, including whatever is still readable in them, run 'swarmctl backup repair --force'; those that only lack images keep their specs and secrets",
      );
    failIfDamaged(check);
    report({ kind: "info", text: "The repository is intact" });
    if (unsaved.length > 0)
      throw fail(
        "some live data was not saved",
        `fix the cause, then run ${unsaved.map(({ key }) => `'swarmctl backup run${key === swarmKey ? "" : ` ${key}`}'`).join(" and ")}`,
      );
  },
});

async function writeFates(
  context: CommandContext,
  { abandonedIds, healedIds, imagelessIds, lostIds }: CheckRecord,
): Promise<void> {
  const { backups } = await context.client.call("ListBackups", { all: true });
  const names = new Map(
    backups.map((it) => [it.id, `${it.id} of ${it.service} (${toListedBackup(it).time})`]),
  );
  const removedIds = abandonedIds.filter((id) => !names.has(id));
  for (const [fate, ids] of Object.entries({
    Healed: healedIds,
    Removed: removedIds,
    Lost: lostIds.filter((id) => !imagelessIds.includes(id)),
    "Lacks images": imagelessIds.filter((id) => !healedIds.includes(id)),
  }))
    for (const text of ids.map((id) => `${fate}: backup ${names.get(id) ?? id}`))
      context.report({ kind: "info", text }, { write: `${toPrintable(text)}\n` });
}
