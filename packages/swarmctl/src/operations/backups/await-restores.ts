// Follows restores to their end, and reports their results.

import { findRecord } from "@swarmkit/proto/records";
import { isTerminal } from "@swarmkit/spec";
import { adviseAcceptance } from "@swarmkit/spec/admission";
import {
  type BackupStatus,
  currentKey,
  isRestoreActive,
  isRestoreWatched,
  lineageRecords,
  listPossiblyKept,
  offerCancel,
  type RestoreRecord,
  restoreRecords,
} from "@swarmkit/spec/backups";
import { describeCurrent } from "@swarmkit/spec/releases";
import { adviseRetry, formatAction, formatRestoreCommand, wireTexts } from "@swarmkit/spec/text";
import { CliError } from "../../base/errors.ts";
import { skipFailure } from "../../client/rpc-error.ts";
import { describeRestore, formatNotes } from "../../format/local-data/backup-tables.ts";
import { serviceName } from "../../format/names.ts";
import { newestFirst } from "../../format/time.ts";
import type { Step } from "../../view-model/steps.ts";
import type { CommandContext } from "../command/context.ts";
import { findService } from "../find-object.ts";
import { showLastLines } from "../last-log-lines.ts";
import { awaitServices } from "../service/await-service.ts";
import { loadWayBack } from "../service/load-way-back.ts";
import {
  awaitBackupOfRestored,
  awaitJob,
  describeRunningJob,
  readBackupStatus,
} from "./await-jobs.ts";

/** A name that needs quotes is not matched, so the undo reports that it leaves that data out. */
const undoPattern = /^'swarmctl volume revert ([^']+?)(?: --node ([^' ]+))?'$/;

/** Prints the names of the services once they run. */
export async function awaitRestored(
  context: CommandContext,
  restores: ReadonlyMap<string, string>,
  otherIds: readonly string[],
): Promise<void> {
  for (const name of await followRestores(context, restores, otherIds))
    context.report([], { write: `${name}\n` });
}

/** `restores` has the IDs by service name. One failure does not hide the results of the others. Returns the services' names. */
export async function followRestores(
  context: CommandContext,
  restores: ReadonlyMap<string, string>,
  otherIds: readonly string[],
): Promise<ReadonlySet<string>> {
  const ids = new Set(otherIds);
  const errors: CliError[] = [];
  for (const [name, id] of restores) {
    const restore = await awaitRestore(context, name, id);
    context.report(toNoteSteps(restore.notes), { tell: formatNotes(name, restore.notes) });
    if (restore.phase === "done") warnOfKeptData(context, name, restore);
    else
      errors.push(
        toFailure(name, restore, await mayBeDrill(context), await adviseRollback(context, restore)),
      );
    if (hasNotStayedUp(restore)) await showFailedTask(context, restore.serviceId);
    ids.add(restore.serviceId);
  }
  if (errors.length > 0) throw errors.length > 1 ? new AggregateError(errors) : errors[0];
  const services = await Promise.all([...ids].map((id) => findService(context, id)));
  const sinceIndex = await findLastEnd(context, [...ids]);
  await awaitServices(context, services, { isScaling: true, sinceIndex });
  for (const name of restores.keys()) await awaitBackupOfRestored(context, name);
  return new Set([
    ...restores.keys(),
    ...services.filter(({ id }) => otherIds.includes(id)).map(serviceName),
  ]);
}

export interface UndoCopy {
  readonly name: string;
  /** Empty if the name alone identifies the copy. */
  readonly host: string;
}

/** Returns the old copies that have the data from before a restore. Once it has ended, only its notes name them. */
export function listUndoCopies(notes: string): readonly UndoCopy[] {
  return notes.split("\n").flatMap((line) => {
    const [, command = ""] = wireTexts.undoCommand.parse(line) ?? [];
    const [, names = "", host = ""] = undoPattern.exec(command) ?? [];
    return names === "" ? [] : names.split(" ").map((name) => ({ name, host }));
  });
}

export function findNamedCopies<Copy extends { readonly name: string; readonly hostname: string }>(
  notes: string,
  all: readonly Copy[],
): readonly Copy[] {
  const wanted = listUndoCopies(notes);
  return all.filter((it) =>
    wanted.some((one) => one.name === it.name && [it.hostname, ""].includes(one.host)),
  );
}

/** The leader's notes include the command that undoes the restore, for which a user interface has a button. */
function toNoteSteps(notes: string): readonly Step[] {
  return notes
    .split("\n")
    .filter(
      (line) => line !== "" && !(line.startsWith("to put") && listUndoCopies(line).length > 0),
    )
    .map((text) => ({ kind: "info", text }));
}

/** A restore does not change the service, whose version therefore does not tell its earlier tasks from the new ones. */
async function findLastEnd(
  { client }: CommandContext,
  serviceIds: readonly string[],
): Promise<number> {
  const { tasks } = await client.call("ListTasks", { filters: { serviceIds } });
  return tasks
    .filter(({ status }) => isTerminal(status.state))
    .reduce((last, { meta }) => Math.max(last, meta.version.index), 0);
}

/** A leader of 0.5.0 repeats the swaps of its predecessor, and neither reports nor removes their record. */
function warnOfKeptData(
  context: CommandContext,
  name: string,
  { kept, steps }: RestoreRecord,
): void {
  for (const it of listPossiblyKept(kept, steps).filter(
    ({ hostname, keptAs }) => hostname && keptAs,
  ))
    context.report({
      kind: "warning",
      text: `${name}: the leader has changed, so the previous data of ${it.name} is in volume ${it.keptAs} on ${it.hostname} instead, if that has files`,
    });
}

export function awaitRestore(
  context: CommandContext,
  name: string,
  id: string,
): Promise<RestoreRecord> {
  let latest: BackupStatus | undefined;
  return awaitJob(context, "the restore", async () => {
    const { record } = (await findRecord(context.client, restoreRecords, name)) ?? {};
    if (record?.id !== id) {
      const why = "the service was removed, or another restore has begun";
      throw cannotRestore(name, why, "run 'swarmctl backup status'");
    }
    if (!isRestoreActive(record) && !isRestoreWatched(record)) return { result: record };
    const wait =
      record.phase === "waiting" ? await describeRunningJob(context, `restore of ${name}`) : [];
    // Only the repository knows the size of an older backup.
    if (context.terminal) latest ??= await readBackupStatus(context, name).catch(skipFailure);
    const totalBytes = latest?.savedAt === record.savedAt ? latest.bytes : 0;
    return { lines: [describeRestore(name, record, totalBytes), ...wait] };
  });
}

/** The stored error ends with advice for clients of earlier releases, which only print it. */
export function describeOpenRisks({ error, openRisks }: RestoreRecord): string {
  return error.replace(`; ${adviseAcceptance(openRisks)}`, "");
}

function hasNotStayedUp({ phase, releasedAt }: RestoreRecord): boolean {
  return phase === "failed" && releasedAt > 0;
}

async function showFailedTask(context: CommandContext, serviceId: string): Promise<void> {
  const filters = { serviceIds: [serviceId] };
  const { tasks } = await context.client.call("ListTasks", { filters });
  const [task] = tasks.filter(({ status }) => status.state === "FAILED").sort(newestFirst);
  if (task !== undefined) await showLastLines(context, task);
}

function mayBeDrill({ client }: CommandContext): Promise<boolean> {
  return findRecord(client, lineageRecords, currentKey).then(
    (found) => found?.record.isDrill === true,
    () => true,
  );
}

/** A restore uses the service's present version. It is not refused, because a newer database can often load a dump. */
async function adviseRollback(
  context: CommandContext,
  { serviceId }: RestoreRecord,
): Promise<string | undefined> {
  const { service } =
    (await context.client.call("GetService", { serviceId }).catch(skipFailure)) ?? {};
  if (service === undefined || describeCurrent(service, undefined).outcome !== "failed")
    return undefined;
  const { action } = await loadWayBack(context, { service });
  return (
    action &&
    `the service still has the version whose update has failed, so run '${formatAction(action)}'`
  );
}

function toFailure(
  name: string,
  restore: RestoreRecord,
  isDrill: boolean,
  rollback: string | undefined,
): CliError {
  if (restore.phase === "unknown")
    return new CliError("failed", {
      what: `cannot follow the restore of ${name}`,
      why: "it is in a phase that this release of swarmctl does not know",
      remedy: "upgrade swarmctl, and run 'swarmctl backup status'",
    });
  if (restore.phase === "canceled")
    return cannotRestore(name, "the restore was canceled", "check the service's data");
  if (hasNotStayedUp(restore))
    return cannotRestore(
      name,
      restore.error,
      rollback ??
        "correct the service's settings, restore another backup with --id, or put the previous data back with 'swarmctl volume revert'",
    );
  const retry = (next: string): string =>
    rollback ? `${rollback}, and then ${next}` : adviseRetry(restore.error, next);
  const remedy = restore.isIncomplete
    ? `the service stays stopped; ${retry(`run '${formatRestoreCommand(name, restore)}'`)}; ${offerCancel(name, isDrill)}`
    : `its data is unchanged${restore.openRisks.length > 0 ? "" : `; ${retry("run the command again")}`}`;
  return cannotRestore(name, restore.error, remedy);
}

function cannotRestore(name: string, why: string, remedy: string): CliError {
  return new CliError("failed", { what: `cannot restore ${name}`, why, remedy });
}
