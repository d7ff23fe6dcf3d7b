import { findRecord } from "@swarmkit/proto/records";
import type { BackupEntry } from "@swarmkit/proto/types";
import { isRestoreActive, type RestoreRecord, restoreRecords } from "@swarmkit/spec/backups";
import { listWrittenPaths } from "@swarmkit/spec/directories";
import { localVolumesOf } from "@swarmkit/spec/local-data";
import { describeBackupTime } from "@swarmkit/spec/problems";
import { CliError, usageError } from "../../base/errors.ts";
import { noComma } from "../../base/parse/commas.ts";
import { parseSince, type Since, toTimestamp } from "../../base/parse/since.ts";
import { parseNames } from "../../base/parse/text.ts";
import { textFlag, value } from "../../cli/flags/flag-records.ts";
import { describeRestore, formatNotes } from "../../format/backup-tables.ts";
import { serviceName } from "../../format/names.ts";
import { toMs } from "../../format/time.ts";
import {
  awaitBackupOfRestored,
  describeRunningJob,
} from "../../operations/backups/await-backup.ts";
import type { CommandContext } from "../../operations/command/context.ts";
import {
  type AnyCommand,
  defineCommand,
  type FlagValues,
} from "../../operations/command/define-command.ts";
import { findNode, findService } from "../../operations/find-object.ts";
import { poll } from "../../operations/poll.ts";
import { awaitService } from "../../operations/service/await-service.ts";

interface Flags {
  readonly at: Since;
  readonly id: string;
  readonly from: string;
  readonly node: string;
  readonly as: string;
  readonly command: string;
  readonly volume: readonly string[];
  readonly force: boolean;
  readonly cancel: boolean;
  readonly detach: boolean;
}

export const backupRestore: AnyCommand = defineCommand<Flags>({
  summary: "Replace a service's data with a backup, and keep the data that it had",
  argument: { name: "service", completes: "service" },
  flags: {
    at: value(
      "time",
      "use the last backup up to a time (2026-01-02T15:04) or a duration ago (8h, 7d)",
      parseSince,
    ),
    id: textFlag("backup", "use this backup from 'backup ls' (default: the latest)"),
    from: textFlag("name", "use the backups of another service, such as the service's former name"),
    node: {
      ...textFlag("node", "node for the data (default: the one that has it now)"),
      completes: "node",
    },
    as: textFlag("name", "restore into a new, isolated copy of the service, for a drill"),
    command: textFlag(
      "command",
      "command that loads the backup (default: the service's --restore-command)",
    ),
    volume: {
      kind: "list",
      placeholder: "volume",
      summary: "volume that a command's output replaces, if loading it changes several",
      commas: noComma,
      parse: parseNames,
    },
    force: {
      kind: "switch",
      summary: "accept a backup that lacks volumes; those on a lost node may start empty",
    },
    cancel: { kind: "switch", summary: "give up an unfinished restore, and let the service start" },
    detach: { kind: "switch", short: "d", summary: "exit without waiting for the result" },
  },
  async run(context, { names: [wanted], flags }) {
    const { client, tell } = context;
    const service = await findService(context, wanted);
    const serviceId = service.id;
    if (flags.cancel === true) {
      await client.call("CancelRestore", { serviceId });
      return tell(
        `${serviceName(service)} continues with the data that its volumes have, if any\n`,
      );
    }
    const failed = await findRepeated(context, serviceName(service), flags);
    const backup = await (failed?.backupId
      ? chooseBackup(context, "", { id: failed.backupId })
      : chooseBackup(context, flags.from ?? serviceName(service), flags, [
          ...localVolumesOf(service.spec.task),
          ...listWrittenPaths(service.spec.task),
        ]));
    const nodeId = flags.node === undefined ? "" : (await findNode(context, flags.node)).id;
    const { as: copyName = "", command = failed?.command ?? "" } = flags;
    const { volume: volumes = [], force = false } = flags;
    if (volumes.length > 0 && backup.method !== "command")
      throw usageError(
        "cannot use --volume",
        "this backup's volumes can only be restored together",
        adviseOnVolumes(serviceName(service), backup, volumes),
      );
    const request = { serviceId, backupId: backup.id, nodeId, command, copyName, volumes, force };
    const { restoreId } = await client.call("RestoreBackup", request);
    const name = copyName || serviceName(service);
    tell(
      `${name}: restoring backup ${backup.id} ${describeBackupTime(backup.timeMs, context.nowMs)}\n`,
    );
    if (flags.detach === true) return;
    const restore = await awaitRestore(context, name, restoreId);
    tell(formatNotes(name, restore.notes));
    if (restore.phase !== "done") throw toFailure(name, restore);
    const restored = await findService(context, restore.serviceId);
    await awaitService(context, { service: restored, isScaling: true });
    await awaitBackupOfRestored(context, name);
    context.write(`${name}\n`);
  },
});

function adviseOnVolumes(name: string, backup: BackupEntry, volumes: readonly string[]): string {
  const copy = `copy-${backup.id}`;
  const from = backup.service === name ? "" : ` --from ${backup.service}`;
  const quote = (commands: readonly string[]): string =>
    commands.map((it) => `'swarmctl ${it}'`).join(", ");
  const save = quote([
    `backup restore ${name}${from} --id ${backup.id} --as ${copy}`,
    `service rm ${copy}`,
    ...volumes.map((it) => `volume export ${copy}_${it} --output ${it}.tar`),
  ]);
  const load = quote(volumes.map((it) => `volume import ${it} ${it}.tar --replace`));
  return `to replace only ${volumes.join(", ")}, run ${save}; scale the services that use the data to 0, and run ${load}; then scale them back, and run 'swarmctl backup run --force ${name}'; the volumes ${copy}_* remain until you remove them`;
}

/** Without a choice of backup, the command repeats a restore that has failed and keeps the service stopped. */
async function findRepeated(
  { client }: CommandContext,
  name: string,
  { as, at, from, id }: FlagValues<Flags>,
): Promise<RestoreRecord | undefined> {
  if ((as ?? at ?? from ?? id) !== undefined) return undefined;
  const { record } = (await findRecord(client, restoreRecords, name)) ?? {};
  return record?.phase === "failed" && record.isIncomplete ? record : undefined;
}

async function chooseBackup(
  { client, nowMs }: CommandContext,
  service: string,
  { at, from, id }: FlagValues<Flags>,
  volumes: readonly string[] = [],
): Promise<BackupEntry> {
  const what = `cannot restore a backup${service && ` of ${service}`}`;
  if (at !== undefined && id !== undefined)
    throw usageError(what, "--at and --id exclude each other", "use one of them");
  const { backups } = await client.call("ListBackups", { service, all: id !== undefined });
  const untilMs = at === undefined ? Infinity : toMs(toTimestamp(at, nowMs));
  const eligible = backups.filter((it) => (id === undefined ? it.timeMs <= untilMs : it.id === id));
  // After a volume has left the other service, its later backups have unrelated data, which would pass for a renamed volume.
  const related = eligible.findLast(
    ({ files }) => from !== undefined && files.some(({ source }) => volumes.includes(source)),
  );
  const backup = related ?? eligible.at(-1);
  if (backup !== undefined) return backup;
  const [oldest] = backups;
  const tooOld = oldest && `the oldest one is ${describeBackupTime(oldest.timeMs, nowMs)}`;
  throw new CliError("not-found", {
    what,
    why: id === undefined ? (tooOld ?? "there is none") : `it has none with the ID ${id}`,
    remedy: "run 'swarmctl backup ls'; --from selects the backups of another name",
  });
}

function awaitRestore(context: CommandContext, name: string, id: string): Promise<RestoreRecord> {
  const options = { operation: "the restore", isQuiet: false, statusCommand: "backup status" };
  return poll(context, options, async () => {
    const { record } = (await findRecord(context.client, restoreRecords, name)) ?? {};
    if (record?.id === id) {
      if (!isRestoreActive(record)) return { result: record };
      const wait =
        record.phase === "waiting" ? await describeRunningJob(context, `restore of ${name}`) : [];
      return { lines: [describeRestore(name, record), ...wait] };
    }
    const why = "the service was removed, or another restore has begun";
    throw new CliError("failed", {
      what: `cannot restore ${name}`,
      why,
      remedy: "run 'swarmctl backup status'",
    });
  });
}

function toFailure(name: string, restore: RestoreRecord): CliError {
  const what = `cannot restore ${name}`;
  if (restore.phase === "canceled")
    return new CliError("failed", {
      what,
      why: "the restore was canceled",
      remedy: "check the service's data",
    });
  return new CliError("failed", {
    what,
    why: restore.error,
    remedy: restore.isIncomplete
      ? `the service stays stopped; fix the cause, then run 'swarmctl backup restore ${name}', or add --cancel to start without the missing data`
      : "its data is unchanged; fix the cause, then run the command again",
  });
}
