import { findRecord, listRecords } from "@swarmkit/proto/records";
import {
  type BackupStatus,
  newBackupStatus,
  restoreRecords,
  statusRecords,
  swarmKey,
} from "@swarmkit/spec/backups";
import { CliError } from "../../base/errors.ts";
import { toPrintable } from "../../format/printable.ts";
import { formatBytes } from "../../format/quantity.ts";
import type { CommandContext } from "../command/context.ts";
import { poll } from "../poll.ts";
import type { ProgressLine } from "../progress-output.ts";
import { readCheck } from "./await-check.ts";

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
    const wait = record.isRunning ? [] : await describeRunningJob(context, `backup of ${key}`);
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

/** Waits for the first attempt to back up restored data. The restore has succeeded either way. */
export async function awaitBackupOfRestored(context: CommandContext, key: string): Promise<void> {
  const options = { operation: "the backup", isQuiet: false, statusCommand: "backup status" };
  const { isOutdated } = await poll(context, options, async () => {
    const { record = newBackupStatus } =
      (await findRecord(context.client, statusRecords, key)) ?? {};
    const isDue = record.isOutdated && record.failures === 0 && record.nextAt === record.plannedAt;
    return isDue ? { lines: [{ text: `Backing up ${key}` }] } : { result: record };
  });
  if (isOutdated)
    context.tell(
      `Warning: the restored data has no backup yet, so a recovery would undo the restore; run 'swarmctl backup run ${key}'\n`,
    );
}

/** The leader runs one job at a time. It may have begun the caller's `own` since the caller has looked. */
export async function describeRunningJob(
  { client }: CommandContext,
  own: string,
): Promise<readonly ProgressLine[]> {
  const [check, backups, restores] = await Promise.all([
    readCheck({ client }),
    listRecords(client, statusRecords, { fields: { isRunning: true } }),
    listRecords(client, restoreRecords, { fields: { phase: "loading" } }),
  ]);
  return [
    ...(check && check.phase !== "idle" ? ["check of the repository"] : []),
    ...backups.map(({ key }) => `backup of ${key}`),
    ...restores.map(({ key }) => `restore of ${key}`),
  ]
    .filter((job) => job !== own)
    .map((job) => ({ text: `Waiting for the ${job}` }));
}
