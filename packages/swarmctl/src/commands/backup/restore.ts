import { findRecord, listRecords } from "@swarmkit/proto/records";
import type { BackupEntry, RestoreBackupRequest, Service } from "@swarmkit/proto/types";
import {
  currentKey,
  isRestoreActive,
  type RestoreRecord,
  repositoryRecords,
  restoreRecords,
  statusRecords,
} from "@swarmkit/spec/backups";
import { listWrittenPaths } from "@swarmkit/spec/directories";
import { localVolumesOf, slotOfService } from "@swarmkit/spec/local-data";
import { describeBackupTime } from "@swarmkit/spec/problems";
import { stackOf } from "@swarmkit/spec/stack";
import { CliError, usageError } from "../../base/errors.ts";
import { noComma } from "../../base/parse/commas.ts";
import { parseSince, type Since, toTimestamp } from "../../base/parse/since.ts";
import { parseNames } from "../../base/parse/text.ts";
import { textFlag, value } from "../../cli/flags/flag-records.ts";
import { hasStatus, isUnknownCall } from "../../client/rpc-error.ts";
import { serviceName } from "../../format/names.ts";
import { formatRelative, toMs } from "../../format/time.ts";
import { awaitRepository } from "../../operations/backups/await-repository.ts";
import {
  awaitRestore,
  awaitRestored,
  describeOpenRisks,
} from "../../operations/backups/await-restores.ts";
import { checkPredecessor, checkPredecessors } from "../../operations/backups/check-predecessor.ts";
import { checkVerification } from "../../operations/backups/failed-backups.ts";
import type { CommandContext } from "../../operations/command/context.ts";
import {
  type AnyCommand,
  defineCommand,
  type FlagValues,
} from "../../operations/command/define-command.ts";
import { findNode, findService } from "../../operations/find-object.ts";
import { tellScratchPaths } from "../../operations/local-data/scratch-paths.ts";
import { listContested } from "../../operations/local-data/volume-index.ts";
import { confirmRisks } from "../../operations/risks.ts";
import type { Message } from "../../view-model/steps.ts";

interface Flags {
  readonly at: Since;
  readonly id: string;
  readonly from: string;
  readonly node: string;
  readonly as: string;
  readonly command: string;
  readonly volume: readonly string[];
  readonly stack: boolean;
  readonly keepData: boolean;
  readonly force: boolean;
  readonly cancel: boolean;
  readonly detach: boolean;
}

export const backupRestore: AnyCommand = defineCommand<Flags>({
  summary: "Replace a service's data with a backup, or bring back a removed service or stack",
  examples: [
    [
      "Restore into a new service, and leave the original unchanged",
      "swarmctl backup restore shop_db --as drill",
    ],
    ["Replace a service's data with its latest backup", "swarmctl backup restore shop_db"],
    ["Return to the data of two days ago", "swarmctl backup restore shop_db --at 2d"],
  ],
  argument: { name: "service", completes: "service" },
  flags: {
    at: value(
      "time",
      "use the last backup up to a time (2026-01-02T15:04Z; local without the Z) or a duration ago (8h, 7d)",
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
    stack: { kind: "switch", summary: "restore the stack, if a service has the same name" },
    keepData: { kind: "switch", summary: "recreate removed services with the volumes as they are" },
    force: {
      kind: "switch",
      summary:
        "accept changed secrets, shared data, and volumes that the backup lacks, which may start empty",
    },
    cancel: { kind: "switch", summary: "give up an unfinished restore, and let the service start" },
    detach: { kind: "switch", short: "d", summary: "exit without waiting for the result" },
  },
  async run(context, { names: [wanted], flags }) {
    if (flags.cancel === true) return await cancel(context, wanted, flags);
    if (flags.at !== undefined && flags.id !== undefined)
      throw usageError(
        `cannot restore a backup of ${wanted}`,
        "--at and --id exclude each other",
        "use one of them",
      );
    const onlyRecreates = flags.stack === true || flags.keepData === true;
    if (onlyRecreates && flags.from !== undefined)
      throw usageError(
        "cannot use --from",
        "it excludes --stack and --keep-data",
        "use one of them",
      );
    await explainLocalTime(context, wanted, flags);
    // The name of a stack or a removed service takes precedence over the prefix of another service's ID.
    const service = onlyRecreates
      ? undefined
      : await findService(context, wanted).catch((error: unknown) => {
          if (!(error instanceof CliError) || flags.from !== undefined) throw error;
        });
    const isExact = service && (flags.from || [service.id, serviceName(service)].includes(wanted));
    if (!isExact && (await recreate(context, wanted, flags, service !== undefined))) return;
    await restoreData(context, service ?? (await findService(context, wanted)), flags);
  },
});

async function cancel(
  context: CommandContext,
  name: string,
  flags: FlagValues<Flags>,
): Promise<void> {
  const { client, report } = context;
  const { services } = await client.call("ListServices", {});
  const members = services.filter((it) => stackOf(it) === name);
  const isStack =
    flags.stack === true || (members.length > 0 && !services.map(serviceName).includes(name));
  const unfinishedIds = (isStack ? await listRecords(client, restoreRecords) : [])
    .filter(({ record }) => isRestoreActive(record) || record.isIncomplete)
    .map(({ record }) => record.serviceId);
  const targets = isStack
    ? members.filter(({ id }) => unfinishedIds.includes(id))
    : [await findService(context, name)];
  if (targets.length === 0)
    throw new CliError("failed", {
      what: "nothing was canceled",
      why: `stack ${name} has no unfinished restore`,
      remedy: "run 'swarmctl backup status'",
    });
  // Canceling gives up the rivals. A user who may not read these records can still cancel.
  const directories = await listContested(client).catch(() => []);
  // A restore that is too far along must not keep the others running.
  const results = await Promise.allSettled(
    targets.map(async (service) => {
      await client.call("CancelRestore", { serviceId: service.id });
      const text = `${serviceName(service)} continues with the data that its volumes have, if any`;
      report({ kind: "info", text });
      const choices = directories.flatMap(
        ({ record: { hostname, path, rivalHostnames, service: owner } }) =>
          owner === serviceName(service) && rivalHostnames?.length
            ? `${owner} uses ${path} on ${hostname}, not the files on ${rivalHostnames.join(", ")}, which may be newer; see 'swarmctl volume ls --old'`
            : [],
      );
      reportAll(context, "info", [...new Set(choices)]);
    }),
  );
  for (const result of results) if (result.status === "rejected") throw result.reason;
}

async function restoreData(
  context: CommandContext,
  service: Service,
  flags: FlagValues<Flags>,
): Promise<void> {
  const { acceptedRisks = [], client, report } = context;
  const serviceId = service.id;
  const { record } = (await findRecord(client, restoreRecords, serviceName(service))) ?? {};
  const failed = findRepeated(record, flags);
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
  // A recovery names no backup. One that the user names would win over another service's newer backup of a shared volume.
  const backupId = failed?.backupId ?? backup.id;
  const request = { serviceId, backupId, nodeId, command, copyName, volumes, force, acceptedRisks };
  if (backup.service === serviceName(service)) await warnOfMismatch(context, backup);
  // The command that has recreated the service may have been interrupted.
  const isUnderWay =
    record?.isIncomplete &&
    isRestoreActive(record) &&
    record.serviceId === serviceId &&
    record.backupId === backup.id &&
    copyName === "" &&
    [record.nodeId, ""].includes(nodeId) &&
    [record.command, ""].includes(command);
  const isChosen = Boolean(flags.id || failed?.backupId || isUnderWay);
  const replaced = isChosen || copyName !== "" ? undefined : service;
  await checkVerification(context, backup, formatTarget(service, flags), replaced);
  const restoreId = isUnderWay
    ? record.id
    : (await client.call("RestoreBackup", request)).restoreId;
  const name = copyName || serviceName(service);
  const time = describeBackupTime(backup.timeMs, context.nowMs);
  report({ kind: "progress", text: `${name}: restoring backup ${backup.id} ${time}` });
  await tellScratchPaths(context, [slotOfService(service, 1)]);
  if (flags.detach === true) return;
  const lastId = await repeatWithConsent(context, name, restoreId, request);
  await awaitRestored(context, new Map([[name, lastId]]), []);
}

/** Returns the words that repeat this restore with another backup. */
function formatTarget(service: Service, { as, from, node }: FlagValues<Flags>): readonly string[] {
  const given = Object.entries({ from, node, as });
  return [
    serviceName(service),
    ...given.flatMap(([flag, text]) => (text ? [`--${flag}`, text] : [])),
  ];
}

/** The leader finds a risk only once it has chosen the nodes, and fails the restore before any change. Returns the ID to follow. */
async function repeatWithConsent(
  context: CommandContext,
  name: string,
  id: string,
  request: RestoreBackupRequest,
): Promise<string> {
  if (context.confirm === undefined) return id;
  const restore = await awaitRestore(context, name, id);
  if (restore.openRisks.length === 0) return id;
  const reason = describeOpenRisks(restore);
  const risks = restore.openRisks.map((risk) => ({ reason, remedy: "", risk }));
  const acceptedRisks = await confirmRisks(context, risks);
  return (await context.client.call("RestoreBackup", { ...request, acceptedRisks })).restoreId;
}

/** Returns false if the name must be looked up among the existing services instead. */
async function recreate(
  context: CommandContext,
  name: string,
  flags: FlagValues<Flags>,
  isIdPrefix: boolean,
): Promise<boolean> {
  const { client, confirm, nowMs } = context;
  const onlyRecreates = flags.stack === true || flags.keepData === true;
  if (!onlyRecreates && !(await findRecord(client, repositoryRecords, currentKey))) return false;
  if (flags.id === undefined && flags.keepData !== true) await checkPredecessors(context, name);
  const request = {
    name,
    isStack: flags.stack === true,
    untilMs: flags.at ? Math.max(1, Math.floor(toMs(toTimestamp(flags.at, nowMs)))) : 0,
    backupId: flags.id ?? "",
    keepsData: flags.keepData === true,
    force: flags.force === true,
    copyName: flags.as ?? "",
    nodeId: flags.node === undefined ? "" : (await findNode(context, flags.node)).id,
    command: flags.command ?? "",
    volumes: flags.volume ?? [],
    acceptedRisks: context.acceptedRisks ?? [],
  };
  const plan = await client
    .call(confirm ? "PlanRecreation" : "RecreateServices", request)
    .catch((error: unknown) => {
      if (onlyRecreates || !hasStatus(error, "NOT_FOUND", "UNIMPLEMENTED")) throw error;
      const why = isUnknownCall(error)
        ? "the leader's release cannot recreate a removed service"
        : (error as Error).message;
      if (!isIdPrefix)
        reportAll(context, "note", [
          `${why}; if 'swarmctl backup ls' lists its data, create the service again, and then restore it`,
        ]);
    });
  if (plan === undefined) return false;
  reportAll(context, "info", plan.notes);
  reportAll(context, "warning", plan.warnings);
  if (plan.created.length + plan.restoring.length === 0)
    throw new CliError("failed", {
      what: "nothing was restored",
      why: `${name} has no service to recreate`,
      remedy:
        "to replace the data of existing services, choose a backup from 'swarmctl backup ls' with --at or --id",
    });
  if (plan.warnings.length > 0) await confirmRestore(context);
  const { restoring, serviceIds } = confirm ? await client.call("RecreateServices", request) : plan;
  if (flags.detach === true) return true;
  const records = await listRecords(client, restoreRecords);
  const idOf = (key: string): string => records.find((it) => it.key === key)?.record.id ?? "";
  await awaitRestored(context, new Map(restoring.map((key) => [key, idOf(key)])), serviceIds);
  return true;
}

/** `backup ls` prints UTC, so a time that was copied from there without its Z means another moment. */
async function explainLocalTime(
  context: CommandContext,
  name: string,
  { at, from = name }: FlagValues<Flags>,
): Promise<void> {
  if (at?.kind !== "at" || at.offsetMs === undefined) return;
  const localMs = toMs(at.timestamp);
  const utcMs = localMs + at.offsetMs;
  const format = (ms: number): string => new Date(ms).toISOString().replace(".000", "");
  reportAll(context, "warning", [
    `--at has no time zone, so it is your local time, which is ${format(localMs)} in 'backup ls'; for UTC, use --at ${format(utcMs)}`,
  ]);
  const { backups } = await context.client.call("ListBackups", {});
  const between = backups.filter(({ timeMs }) => timeMs <= localMs !== timeMs <= utcMs);
  if (between.some(({ service }) => service.startsWith(from))) await confirmRestore(context);
}

async function confirmRestore({ confirm }: CommandContext): Promise<void> {
  if (confirm === undefined || (await confirm("Continue with the restore?"))) return;
  const remedy = "follow the warning's advice, or answer y";
  throw new CliError("failed", {
    what: "nothing was restored",
    why: "you did not confirm",
    remedy,
  });
}

/** Reports what speaks against restoring this backup, and changes nothing. */
export async function reviewRestore(
  context: CommandContext,
  name: string,
  wantedId: string | undefined,
): Promise<BackupEntry> {
  const { client, nowMs, report } = context;
  const backup = await chooseBackup(context, name, wantedId === undefined ? {} : { id: wantedId });
  const { services } = await client.call("ListServices", { filters: { names: [name] } });
  // The leader may refuse to recreate a removed service.
  if (services.length === 0)
    await awaitRepository(context, () =>
      client.call("PlanRecreation", { name, backupId: backup.id }),
    );
  else await checkVerification(context, backup, [name]);
  await warnOfMismatch(context, backup);
  const { backupId, savedAt = 0 } = (await findRecord(client, statusRecords, name))?.record ?? {};
  if (backupId !== backup.id && savedAt > backup.timeMs)
    report({
      kind: "note",
      text: `${name} has a newer backup, from ${formatRelative(Math.min(savedAt, nowMs), nowMs)}`,
    });
  return backup;
}

/** Only the leader can compare secrets. A damaged backup of the swarm must not prevent the restore of data. */
async function warnOfMismatch(
  context: CommandContext,
  { id: backupId, service: name }: BackupEntry,
): Promise<void> {
  try {
    const plan = await awaitRepository(context, () =>
      context.client.call("PlanRecreation", { name, backupId, force: true }),
    );
    reportAll(context, "warning", plan.warnings);
  } catch (error) {
    if (
      !hasStatus(error, "UNIMPLEMENTED", "NOT_FOUND", "PERMISSION_DENIED") &&
      !context.signal.aborted
    )
      reportAll(context, "warning", [
        `cannot check whether the secrets of ${name} match the backup`,
      ]);
  }
}

function reportAll(
  { report }: CommandContext,
  kind: Message["kind"],
  lines: readonly string[],
): void {
  for (const text of lines) report({ kind, text });
}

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
function findRepeated(
  record: RestoreRecord | undefined,
  { as, at, from, id }: FlagValues<Flags>,
): RestoreRecord | undefined {
  if ((as ?? at ?? from ?? id) !== undefined) return undefined;
  return record?.phase === "failed" && record.isIncomplete && record.reverts.length === 0
    ? record
    : undefined;
}

async function chooseBackup(
  context: CommandContext,
  service: string,
  { at, from, id }: FlagValues<Flags>,
  volumes: readonly string[] = [],
): Promise<BackupEntry> {
  const { client, nowMs } = context;
  const what = `cannot restore a backup${service && ` of ${service}`}`;
  const { backups: all } = await awaitRepository(context, () =>
    client.call("ListBackups", { service, all: true }),
  );
  if (id === undefined) await checkPredecessor(context, service, all);
  const backups = all.filter(({ isForeign }) => id !== undefined || !isForeign);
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
