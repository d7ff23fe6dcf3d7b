// Turns the records of backups into the problems that need an operator.

import type { ServiceSpec } from "@swarmkit/proto/types";
import { formatTime } from "../docker/time.ts";
import { localVolumesOf } from "../local-data/local-volumes.ts";
import { backupCommandPolicy, restoreCommandPolicy } from "../policies/backup-policies.ts";
import { isPolicySet } from "../policies/policy.ts";
import type { RecordKind } from "../records/record-kind.ts";
import { findRecord, listRecords, type SwarmState } from "../swarm-state.ts";
import { type Action, advise, type Remedy } from "../text/action.ts";
import { type CheckRecord, checkRecords } from "./checks.ts";
import { offerCancel } from "./holds.ts";
import { splitOutput } from "./quoted-output.ts";
import {
  type BackupStatus,
  currentKey,
  hasLostSchedule,
  lineageRecords,
  overdueMs,
  type RecoveryRecord,
  type RepositoryRecord,
  type RestoreRecord,
  recoveryRecords,
  repositoryRecords,
  restoreRecords,
  statusRecords,
  swarmKey,
} from "./records.ts";
import { adviseRetry, formatRestoreCommand } from "./restore-command.ts";
import { verificationRecords } from "./verification.ts";

const toleratedCheckFailures = 2;
const swarm = { name: swarmKey, serviceId: "" };

export interface BackupProblem extends Remedy {
  /** A name has at most one problem of each code. A backup that is both overdue and failing is `backup-overdue`. */
  readonly code:
    | "backup-failed"
    | "backup-overdue"
    | "backup-unscheduled"
    | "backup-damaged"
    | "backup-check-failed"
    | "backup-superseded"
    | "backup-expiry-failed"
    | "restore-failed"
    | "verification-failed"
    | "recovery-unfinished"
    | "recovery-lacks-images";
  /** The service's name, or `swarmKey`. */
  readonly name: string;
  /** Empty for the swarm. */
  readonly serviceId: string;
  readonly what: string;
  readonly why: string;
  /** The output that the error quotes. */
  readonly logLines?: readonly string[];
}

export const backupRecordKinds: readonly Pick<RecordKind<unknown>, "kind" | "namePrefix">[] = [
  checkRecords,
  recoveryRecords,
  repositoryRecords,
  restoreRecords,
  statusRecords,
  verificationRecords,
];

export function findBackupProblems(state: SwarmState, nowMs: number): readonly BackupProblem[] {
  const repository = findRecord(state, repositoryRecords, currentKey);
  const recovery = findRecord(state, recoveryRecords, currentKey);
  const check = repository && findRecord(state, checkRecords, repository.id);
  const isEnabled = repository !== undefined;
  const isDrill = findRecord(state, lineageRecords, currentKey)?.isDrill === true;
  // Either cause stops all backups, and is reported once.
  const canSave = (recovery?.phase ?? "done") === "done" && !repository?.supersededAt;
  const expected = canSave ? [...listRecords(state, statusRecords)] : [];
  return [
    ...(check === undefined ? [] : checkIntegrity(check)),
    ...(repository === undefined ? [] : checkUse(repository)),
    ...(recovery === undefined ? [] : checkRecovery(recovery)),
    ...[...listRecords(state, restoreRecords)].flatMap(([name, restore]) =>
      checkRestore(name, restore, isDrill),
    ),
    // A drill is meant to save nothing.
    ...expected.flatMap(([name, status]) =>
      checkStatus(name, status, !isEnabled && !isDrill, nowMs),
    ),
    ...expected.flatMap(([name]) => checkVerification(state, name)),
    ...(isEnabled ? expected.flatMap(([name, status]) => checkSchedule(name, status)) : []),
  ].map(separateOutput);
}

function separateOutput(problem: BackupProblem): BackupProblem {
  const { logLines, text } = splitOutput(problem.why);
  return logLines.length === 0 ? problem : { ...problem, why: text, logLines };
}

/** Only a service with a volume can have a restore command. */
export function lacksRestoreCommand(spec: ServiceSpec): boolean {
  return (
    isPolicySet(backupCommandPolicy, spec) &&
    !isPolicySet(restoreCommandPolicy, spec) &&
    localVolumesOf(spec.task).length > 0
  );
}

export function formatBackupTime(timeMs: number): string {
  return formatTime({ seconds: Math.floor(timeMs / 1000), nanos: 0 }, "T", "Z");
}

export function describeTakeOver(savedAt: number): Pick<BackupProblem, "why" | "remedy"> {
  return {
    why: `another copy of this swarm has taken the repository over, and saved a backup at ${formatBackupTime(savedAt)}`,
    remedy:
      "if that copy has replaced this swarm, shut this one down, because its data is outdated; if it was only a drill, run 'swarmctl backup take-over' here",
  };
}

function checkUse({
  expiryError,
  expiryFailures,
  supersededAt,
}: RepositoryRecord): readonly BackupProblem[] {
  if (supersededAt > 0) {
    const what = "the swarm has stopped all backups";
    return [{ ...swarm, code: "backup-superseded", what, ...describeTakeOver(supersededAt) }];
  }
  if (expiryFailures < 2) return [];
  const what = "the repository keeps growing, because old backups cannot be removed";
  const remedy =
    "fix the cause; if the repository is meant to refuse deletions, repeat 'swarmctl backup enable' with --append-only --force";
  return [{ ...swarm, code: "backup-expiry-failed", what, why: expiryError, remedy }];
}

function checkStatus(
  name: string,
  { error, isOutdated, isOverdue, isRunning, nextAt, schedule, serviceId }: BackupStatus,
  isDisabled: boolean,
  nowMs: number,
): readonly BackupProblem[] {
  // A leader that does not support backups never sets `isOverdue`.
  const isLate = isOverdue || (nextAt > 0 && nextAt + overdueMs <= nowMs);
  // Waiting for the next backup to fail would hide this for as long as the schedule's interval.
  const isStopped = isDisabled && name !== swarmKey;
  if (schedule === "" || (error === "" && !isLate && !isStopped)) return [];
  const outcome = isLate ? "is overdue" : error === "" ? "cannot run" : "has failed";
  const subject = name === swarmKey ? "the swarm" : name;
  const code = isLate ? "backup-overdue" : "backup-failed";
  const what =
    name === swarmKey && isOutdated
      ? "the recovered swarm has not taken the repository over, and saves no backups"
      : `the backup of ${subject} ${outcome}`;
  const explain = (why: string, advice: Remedy): readonly BackupProblem[] => [
    { code, name, serviceId, what, why, ...advice },
  ];
  if (isDisabled)
    return explain("backups are not enabled", { remedy: "run 'swarmctl backup enable LOCATION'" });
  if (error !== "")
    return explain(
      error,
      retry(error, name === swarmKey ? { kind: "back-up-swarm" } : { kind: "back-up", name }),
    );
  const status = { kind: "backup-status" } as const;
  if (isRunning)
    return explain(
      "it is still running",
      advise(status, (it) => `wait; ${it} shows the result`),
    );
  return explain(
    "the leader has not started it",
    advise(
      status,
      (it) =>
        `run ${it} to see whether another backup or restore is running; if none is, check that the leader runs a current swarmd`,
    ),
  );
}

function retry(error: string, action: Action): Remedy {
  return advise(action, (it) => adviseRetry(error, `run ${it}`));
}

function checkIntegrity({ damage, error, failures }: CheckRecord): readonly BackupProblem[] {
  if (damage !== "") {
    const what = "the backup repository is damaged";
    const advice = advise({ kind: "repair-backups" });
    return [{ ...swarm, code: "backup-damaged", what, why: damage, ...advice }];
  }
  if (failures <= toleratedCheckFailures) return [];
  const what = "the backup repository cannot be checked";
  const advice = retry(error, { kind: "check-backups" });
  return [{ ...swarm, code: "backup-check-failed", what, why: error, ...advice }];
}

function checkSchedule(name: string, status: BackupStatus): readonly BackupProblem[] {
  if (!hasLostSchedule(status)) return [];
  const { lastSchedule, serviceId } = status;
  const what = `${name} is no longer backed up`;
  const why = `a deployment, an update or a rollback has removed its schedule ${lastSchedule}`;
  const remedy = `set its backup options again, in the Compose file if it has one, or confirm with 'swarmctl service update ${name} --backup none'`;
  return [{ code: "backup-unscheduled", name, serviceId, what, why, remedy }];
}

function checkVerification(state: SwarmState, name: string): readonly BackupProblem[] {
  const record = findRecord(state, verificationRecords, name);
  if (!record?.error) return [];
  const { error: why, serviceId } = record;
  const what = `the backup of ${name === swarmKey ? "the swarm" : name} could not be verified`;
  const remedy = adviseRetry(
    why,
    `run 'swarmctl backup run ${name}' and 'swarmctl backup verify ${name}'`,
  );
  return [{ code: "verification-failed", name, serviceId, what, why, remedy }];
}

function checkRestore(
  name: string,
  restore: RestoreRecord,
  isDrill: boolean,
): readonly BackupProblem[] {
  const { error, isIncomplete, isRecovery, phase, serviceId } = restore;
  if (phase !== "failed" || !isIncomplete) return [];
  const again =
    isRecovery && restore.backupId === ""
      ? "swarmctl backup recover"
      : formatRestoreCommand(name, restore);
  const remedy = adviseRetry(error, `run '${again}'; ${offerCancel(name, isDrill)}`);
  const what = `${name} is stopped because its restore has failed`;
  return [{ code: "restore-failed", name, serviceId, what, why: error, remedy }];
}

function checkRecovery({ imagesError, phase }: RecoveryRecord): readonly BackupProblem[] {
  const recover = advise({ kind: "recover" });
  if (phase !== "done") {
    const what = "the recovery of the swarm is unfinished";
    const why = `${phase === "data" ? "services without their data" : "all services"}, cron jobs and backups wait for it`;
    const advice =
      phase === "joining" ? { remedy: `when all hosts have joined, ${recover.remedy}` } : recover;
    return [{ ...swarm, code: "recovery-unfinished", what, why, ...advice }];
  }
  if (imagesError === "") return [];
  const what = "the recovery could not restore all pushed images";
  const advice = advise(recover.action, (it) => `fix the cause, then run ${it}`);
  return [{ ...swarm, code: "recovery-lacks-images", what, why: imagesError, ...advice }];
}
