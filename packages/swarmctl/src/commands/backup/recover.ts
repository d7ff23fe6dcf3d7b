import { findRecord, listRecords, type Stored } from "@swarmkit/proto/records";
import { isJob } from "@swarmkit/spec";
import { webName } from "@swarmkit/spec/access";
import { withIntent } from "@swarmkit/spec/admission";
import {
  currentKey,
  firstLineage,
  isRestoreActive,
  isRestoreWatched,
  type LineageRecord,
  lineageRecords,
  newRecovery,
  offerCancel,
  type RecoveryRecord,
  type RestoreRecord,
  recoveryRecords,
  repositoryRecords,
  restoreRecords,
  swarmKey,
} from "@swarmkit/spec/backups";
import { findMissingBind } from "@swarmkit/spec/directories";
import { formatShellLine, nameSome } from "@swarmkit/spec/parse";
import { describeBackupTime } from "@swarmkit/spec/problems";
import { cronRecords } from "@swarmkit/spec/releases";
import { wireTexts } from "@swarmkit/spec/text";
import { CliError } from "../../base/errors.ts";
import {
  type RecoveryFlags,
  recoveryFlags,
  toRecoveryPoint,
} from "../../cli/flags/recovery-flags.ts";
import { ignoring } from "../../client/rpc-error.ts";
import { describeSkip } from "../../format/jobs.ts";
import { describeRestore, formatNotes } from "../../format/local-data/backup-tables.ts";
import { serviceName } from "../../format/names.ts";
import { toPrintable } from "../../format/printable.ts";
import { awaitBackup, readBackupStatus } from "../../operations/backups/await-jobs.ts";
import {
  confirmReplacement,
  formatRiskLine,
  surveySurvivors,
} from "../../operations/backups/survivors.ts";
import type { CommandContext } from "../../operations/command/context.ts";
import { type AnyCommand, defineCommand } from "../../operations/command/define-command.ts";
import { poll } from "../../operations/poll.ts";

/** The wait for the services ends when no further task has started for this long. */
const startMsMax = 2 * 60_000;
/** restic has no exit status for storage that denies writes, and each backend has its own words. */
const deniedWrite =
  /^restic: .*((access|permission) ?denied|read-only file system|forbidden|(un|not )authorized| 401:)/i;
const options = { operation: "the recovery", isQuiet: false, statusCommand: "backup recover" };

interface Recovery {
  readonly swarm: RecoveryRecord;
  readonly restores: readonly Stored<RestoreRecord>[];
}

export const backupRecover: AnyCommand = defineCommand<
  RecoveryFlags & { readonly dryRun: boolean }
>({
  summary: "Finish the recovery of a swarm from its kit, and report what could not be restored",
  flags: {
    at: {
      ...recoveryFlags.at,
      summary:
        "fail unless the recovery uses this time or backup, and accept the loss of newer ones",
    },
    drill: {
      kind: "switch",
      summary: "required if the recovery was started as a drill, and refused otherwise",
    },
    keepData: recoveryFlags.keepData,
    dryRun: {
      kind: "switch",
      summary: "list the surviving data that would be replaced, and change nothing",
    },
  },
  async run(context, { flags }) {
    const { client, write } = context;
    const { record: lineage = firstLineage } =
      (await findRecord(client, lineageRecords, currentKey)) ?? {};
    const at = toRecoveryPoint(flags, context.nowMs);
    const begun = await findRecord(client, recoveryRecords, currentKey);
    checkIntent(lineage, at === begun?.record.backupId ? "" : at, flags.drill === true);
    const { findings, keptCopies } = await surveySurvivors(context, flags.keepData === true);
    if (flags.dryRun === true) return write(findings.map(formatRiskLine).join(""));
    const acceptedRisks = await confirmReplacement(context, findings);
    const intent = { acceptedRisks, isReviewed: true };
    await client.call("ResumeRecovery", withIntent({ keptCopies }, intent));
    const { swarm, restores } = await awaitData(context);
    const failed = restores.filter(({ record }) => record.phase === "failed");
    const stopped = await awaitTasks(context, failed.length > 0);
    const nowMs = context.now();
    write(`The swarm is restored from its backup ${describeBackupTime(swarm.savedAt, nowMs)}\n`);
    write(
      formatRestored(
        restores.filter((it) => it.record.phase === "done"),
        nowMs,
      ),
    );
    const notes = [
      swarm.notes,
      ...(await describeLockout(context)),
      ...(await describeSkips(context, swarm)),
    ];
    write(formatNotes("Note", notes.join("\n")));
    const roleProblems = await reportRole(context, lineage);
    const problems = [
      ...roleProblems,
      ...(swarm.fallback === "" || at !== ""
        ? []
        : [
            `${swarm.fallback}. Check the data; to accept it, run the command again with --at ${swarm.backupId}`,
          ]),
      ...(swarm.imagesError === "" ? [] : [`pushed images: ${swarm.imagesError}`]),
      ...failed.map(
        ({ key, record }) => `${key}: ${record.error}${offerStart(key, record, lineage)}`,
      ),
      ...[...stopped].flatMap(([name, cause]) =>
        failed.some(({ key }) => key === name) ? [] : cause,
      ),
    ];
    if (problems.length === 0) return;
    for (const problem of problems) write(`Not restored: ${toPrintable(problem)}\n`);
    throw new CliError("failed", {
      what: "the recovery is incomplete",
      why: "see the lines that start with 'Not restored'",
      remedy: "fix their causes, then run the command again",
    });
  },
});

/** A drill may have mounted production's share, so it gets this advice only where nothing else can help. */
function offerStart(key: string, record: RestoreRecord, { isDrill }: LineageRecord): string {
  if (!record.isIncomplete || (isDrill && !wireTexts.noBackup.parse(record.error))) return "";
  const caution = isDrill ? ", but only if it mounts no share that production uses" : "";
  return `; ${offerCancel(key, false)}${caution}`;
}

/** A note that applies to several services is printed once. */
function formatRestored(restores: readonly Stored<RestoreRecord>[], nowMs: number): string {
  const notes = restores.flatMap(({ key, record }) =>
    [...new Set(record.notes.split("\n"))].map((text) => ({ key, text })),
  );
  const byText = Map.groupBy(notes, ({ text }) => text);
  const own = restores.map(({ key, record: { loadedVolumes, notes, savedAt, survivors } }) => {
    const isKept = survivors.length > 0 && loadedVolumes.length === 0;
    const source = isKept ? "" : `restored from its backup ${describeBackupTime(savedAt, nowMs)}`;
    const lines = notes.split("\n").filter((text) => byText.get(text)?.length === 1);
    return formatNotes(key, [source, ...lines].join("\n"));
  });
  const common = [...byText]
    .filter(([, alike]) => alike.length > 1)
    .map(([text, alike]) =>
      formatNotes(
        alike
          .map(({ key }) => key)
          .sort()
          .join(", "),
        text,
      ),
    );
  return [...own, ...common].join("");
}

/** The options take effect when the first manager starts, so a repeated command cannot change them. */
function checkIntent(lineage: LineageRecord, at: string, isDrill: boolean): void {
  if (isDrill === lineage.isDrill && (at === "" || at === lineage.recoveryPoint)) return;
  throw new CliError("failed", {
    what: "cannot change a recovery that has begun",
    why: `it is ${lineage.isDrill ? "a drill" : "not a drill"}, and uses ${lineage.recoveryPoint || "the latest backups"}`,
    remedy: `continue it ${lineage.isDrill ? "with --drill and without" : "without --drill and"} --at, or start again on hosts that are in no swarm`,
  });
}

/** Waits for the backup that takes the repository over, and returns its failure. The data is back either way. */
async function reportRole(
  context: CommandContext,
  { id, isDrill }: LineageRecord,
): Promise<readonly string[]> {
  const { client, write } = context;
  const report = (text: string, prefix = "Note"): readonly string[] => {
    write(formatNotes(prefix, text));
    return [];
  };
  if (isDrill)
    return report(
      "this is a drill, which saves no backups, starts no cron jobs and sends no notifications; its services really run",
    );
  if (id === "") return report("if this is a drill, run 'swarmctl backup disable' now");
  if (!(await findRecord(client, repositoryRecords, currentKey)))
    return report("this swarm saves no backups, because they are disabled", "Warning");
  const record = await readBackupStatus(context, swarmKey);
  try {
    // The user may have fixed the cause since the last attempt.
    const retry = record.error ? await client.call("RunBackup", {}) : undefined;
    if (record.isOutdated || record.error)
      await awaitBackup(context, swarmKey, retry?.ticket ?? record.requested);
  } catch (error) {
    const why = (await readBackupStatus(context, swarmKey)).error;
    if (!(error instanceof CliError) || !why || error.parts.why !== why) throw error;
    const what = `this swarm has not taken the repository over, and saves no backups: ${why}`;
    if (!deniedWrite.test(why))
      return [`${what}; if the repository is damaged, run 'swarmctl backup repair'`];
    // Up to 0.4.0, a drill was not declared and needed no write access.
    return report(
      `${what}; if this is a drill, run 'swarmctl backup disable' now; otherwise grant write access, and run 'swarmctl backup run'`,
      "Warning",
    );
  }
  return report(
    "this swarm has taken the repository over, so the original saves no more backups; if this was a drill, run 'swarmctl backup take-over' in the original",
  );
}

async function describeLockout({ client }: CommandContext): Promise<readonly string[]> {
  const responses = await Promise.all([
    client.call("ListManagers", {}),
    client.call("ListUsers", {}),
    client.call("ListLoginRules", {}),
  ]).catch(ignoring("UNIMPLEMENTED"));
  if (responses === undefined) return [];
  const [{ managers }, { users }, { rules }] = responses;
  if (users.length + rules.length === 0 || managers.some((it) => it.usersAddress !== "")) return [];
  const hosts = formatShellLine(managers.map(({ hostname }) => hostname));
  return [
    `users cannot connect, because no manager listens for them and a backup has no swarmd settings; run 'swarmctl up ${hosts} --setting listen-users=0.0.0.0:4243', with the hosts as you reach them over SSH`,
  ];
}

async function describeSkips(
  { client, now }: CommandContext,
  { savedAt }: RecoveryRecord,
): Promise<readonly string[]> {
  const { services } = await client.call("ListServices", {});
  return (await listRecords(client, cronRecords)).flatMap(({ key, record }) => {
    const job = services.find(({ id }) => id === key);
    if (job === undefined || record.skippedAt < savedAt) return [];
    return describeSkip(serviceName(job), record, now()) ?? [];
  });
}

function awaitData(context: CommandContext): Promise<Recovery> {
  const { client } = context;
  return poll(context, options, async () => {
    const swarm = (await findRecord(client, recoveryRecords, currentKey))?.record ?? newRecovery;
    const restores = await listRecords(client, restoreRecords, { fields: { isRecovery: true } });
    if (swarm.phase === "done") return { result: { swarm, restores } };
    if (swarm.phase !== "data") return { lines: [{ text: "restoring pushed images" }] };
    const active = restores.filter(
      ({ record }) => isRestoreActive(record) || isRestoreWatched(record),
    );
    return { lines: active.map(({ key, record }) => describeRestore(key, record)) };
  });
}

/** Says why each service lacks tasks. Some may depend on one whose restore has failed, so the wait is shorter then. */
function awaitTasks(
  context: CommandContext,
  isHurried: boolean,
): Promise<ReadonlyMap<string, string>> {
  const { client, now } = context;
  let mostRunning = 0;
  let changedAt = now();
  return poll(context, options, async () => {
    const services = (await client.call("ListServices", {})).services.filter(
      ({ spec }) => !isJob(spec),
    );
    const { statuses } = await client.call("ListServiceStatuses", {
      services: services.map(({ id }) => id),
    });
    const running = statuses.reduce((sum, { runningTasks }) => sum + runningTasks, 0);
    if (running > mostRunning) changedAt = now();
    mostRunning = Math.max(mostRunning, running);
    const lacking = statuses
      .filter((it) => it.runningTasks < it.desiredTasks)
      .map((it) => it.serviceId);
    const names = services
      .filter(({ id }) => lacking.includes(id))
      .map(serviceName)
      .sort();
    if (names.length === 0) return { result: new Map() };
    const known = await listCauses(context);
    const causes = names.flatMap((name) => known.get(name) ?? []);
    // The web UI does start if a manager has kept its address.
    const isStuck = isHurried || (causes.length === names.length && !names.includes(webName));
    const explain = (name: string): string =>
      known.get(name) ?? `${name} is not running; run 'swarmctl service ps ${name}' for the cause`;
    if (now() - changedAt > startMsMax / (isStuck ? 6 : 1))
      return { result: new Map(names.map((name) => [name, explain(name)])) };
    const texts = [`waiting for ${nameSome(names)} to start`, ...causes];
    return { lines: texts.map((text) => ({ text: toPrintable(text) })) };
  });
}

/** By service, the known reasons why it would not start in a recovered swarm. */
async function listCauses({ client }: CommandContext): Promise<ReadonlyMap<string, string>> {
  const { tasks } = await client.call("ListTasks", {});
  const missing = new Map<string, string>();
  for (const task of tasks.toSorted(
    (left, right) => left.meta.version.index - right.meta.version.index,
  )) {
    const { name } = task.serviceAnnotations;
    const path = findMissingBind(task)?.source;
    const remedy = `copy them to its node, or see 'swarmctl task why ${name}'`;
    if (path !== undefined) missing.set(name, `${name} lacks the files of ${path}; ${remedy}`);
    else if (task.status.state === "FAILED") missing.delete(name);
  }
  const web = `${webName} needs a manager at one of the earlier addresses; run 'swarmctl web enable' to give it the new ones`;
  return new Map([[webName, web], ...missing]);
}
