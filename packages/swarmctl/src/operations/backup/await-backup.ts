import { findRecord, listRecords } from "@swarmkit/proto/records";
import {
  type BackupStatus,
  newBackupStatus,
  restoreRecords,
  statusRecords,
  swarmKey,
} from "@swarmkit/spec/backups";
import { CliError } from "../../base/errors.ts";
import type { CommandContext } from "../../cli/command/context.ts";
import { toPrintable } from "../../format/printable.ts";
import { formatBytes } from "../../format/quantity.ts";
import { poll } from "../poll.ts";
import type { ProgressLine } from "../progress-output.ts";

/** Resolves when the requested backup has succeeded. Throws CliError otherwise. */
export async function awaitBackup(
  context: CommandContext,
  key: string,
  ticket: number,
): Promise<BackupStatus> {
  const name = key === swarmKey ? "the swarm" : key;
  const options = { operation: "the backup", isQuiet: false, statusCommand: "backup status" };
  const status = await poll(context, options, async () => {
    const { record = newBackupStatus } =
      (await findRecord(context.client, statusRecords, key)) ?? {};
    if (record.served >= ticket) return { result: record };
    const wait = record.isRunning ? [] : await describeRunningJob(context);
    return { lines: [{ text: `Backing up ${name}` }, ...wait] };
  });
  if (status.error !== "") {
    const remedy = `fix the cause, then run 'swarmctl backup run${key === swarmKey ? "" : ` ${key}`}'`;
    throw new CliError("failed", { what: `cannot back up ${name}`, why: status.error, remedy });
  }
  context.tell(`Saved ${name} as backup ${status.backupId} (${formatBytes(status.bytes)})\n`);
  if (status.warning !== "") context.tell(`Warning: ${toPrintable(status.warning)}\n`);
  return status;
}

/** The leader runs one job at a time. */
export async function describeRunningJob({
  client,
}: CommandContext): Promise<readonly ProgressLine[]> {
  const [backups, restores] = await Promise.all([
    listRecords(client, statusRecords, { fields: { isRunning: true } }),
    listRecords(client, restoreRecords, { fields: { phase: "loading" } }),
  ]);
  return [
    ...backups.map(({ key }) => ({ text: `Waiting for the backup of ${key}` })),
    ...restores.map(({ key }) => ({ text: `Waiting for the restore of ${key}` })),
  ];
}
