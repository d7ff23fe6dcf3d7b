// Waits for the leader's jobs in the backup repository.

import { findRecord, listRecords } from "@swarmkit/proto/records";
import {
  type BackupStatus,
  type CheckRecord,
  checkRecords,
  currentKey,
  newBackupStatus,
  newCheck,
  repositoryRecords,
  restoreRecords,
  statusRecords,
  swarmKey,
} from "@swarmkit/spec/backups";
import { adviseRetry } from "@swarmkit/spec/text";
import { CliError } from "../../base/errors.ts";
import { checkActivities } from "../../format/local-data/backup-tables.ts";
import { formatTransfer } from "../../format/progress.ts";
import { formatBytes } from "../../format/quantity.ts";
import type { CommandContext } from "../command/context.ts";
import { type PollResult, poll } from "../poll.ts";
import type { ProgressLine } from "../progress-output.ts";

export function awaitJob<T>(
  context: CommandContext,
  operation: string,
  check: () => Promise<PollResult<T>>,
): Promise<T> {
  return poll(context, { operation, isQuiet: false, statusCommand: "backup status" }, check);
}

/** Resolves when the requested backup has succeeded. Throws CliError otherwise. */
export async function awaitBackup(
  context: CommandContext,
  key: string,
  ticket: number,
): Promise<BackupStatus> {
  const name = key === swarmKey ? "the swarm" : key;
  const status = await awaitJob(context, "the backup", async () => {
    const record = await readBackupStatus(context, key);
    if (record.served >= ticket) return { result: record };
    const wait = record.isRunning ? [] : await describeRunningJob(context, `backup of ${key}`);
    return { lines: [describeBackup(name, record), ...wait] };
  });
  if (status.error !== "") {
    const remedy = adviseRetry(
      status.error,
      `run 'swarmctl backup run${key === swarmKey ? "" : ` ${key}`}'`,
    );
    throw new CliError("failed", { what: `cannot back up ${name}`, why: status.error, remedy });
  }
  const text = `Saved ${name} as backup ${status.backupId} (${formatBytes(status.bytes)})`;
  context.report({ kind: "info", text });
  if (status.warning !== "") context.report({ kind: "warning", text: status.warning });
  return status;
}

/** The size of the previous backup is the estimate for this one. */
function describeBackup(name: string, status: BackupStatus): ProgressLine {
  const { bytes, isRunning, readBytes, readSource } = status;
  const details = [readSource, readBytes > 0 && formatTransfer(readBytes, bytes, "about ")];
  return {
    text: `Backing up ${name}`,
    detail: isRunning ? details.filter(Boolean).join(": ") : "",
  };
}

/** Waits for the first attempt to back up restored data. The restore has succeeded either way. */
export async function awaitBackupOfRestored(context: CommandContext, key: string): Promise<void> {
  const { isOutdated } = await awaitJob(context, "the backup", async () => {
    const record = await readBackupStatus(context, key);
    const isDue = record.isOutdated && record.failures === 0 && record.nextAt === record.plannedAt;
    return isDue ? { lines: [describeBackup(key, record)] } : { result: record };
  });
  if (isOutdated)
    context.report({
      kind: "warning",
      text: "the restored data has no backup yet, so a recovery would undo the restore",
      remedy: `run 'swarmctl backup run ${key}'`,
    });
}

export async function readBackupStatus(
  { client }: CommandContext,
  key: string,
): Promise<BackupStatus> {
  return (await findRecord(client, statusRecords, key))?.record ?? newBackupStatus;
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

/** Returns undefined if backups are disabled, or the leader does not check them. */
export async function readCheck({
  client,
}: Pick<CommandContext, "client">): Promise<CheckRecord | undefined> {
  const repository = await findRecord(client, repositoryRecords, currentKey);
  return repository && (await findRecord(client, checkRecords, repository.record.id))?.record;
}

/** Throws `what` if the check or repair was not completed. */
export async function awaitCheck(
  context: CommandContext,
  operation: string,
  what: string,
): Promise<CheckRecord> {
  const result = await awaitJob(context, operation, async () => {
    const check = (await readCheck(context)) ?? { ...newCheck, error: "backups were disabled" };
    return check.phase === "idle"
      ? { result: check }
      : { lines: [{ text: checkActivities[check.phase] }] };
  });
  if (result.error === "") return result;
  const remedy = adviseRetry(result.error, "run the command again");
  throw new CliError("failed", { what, why: result.error, remedy });
}

export function failIfDamaged({ damage }: CheckRecord = newCheck): void {
  if (damage === "") return;
  const what = "the repository is damaged, so even new backups may be unreadable";
  throw new CliError("failed", { what, why: damage, remedy: "run 'swarmctl backup repair'" });
}
