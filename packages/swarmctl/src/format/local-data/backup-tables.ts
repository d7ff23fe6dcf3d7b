// Formats the output of the `backup` commands.

import type { BackupEntry } from "@swarmkit/proto/types";
import {
  type BackupStatus,
  type CheckRecord,
  formatBackupTime,
  hasLostSchedule,
  isRestoreActive,
  isRestoreWatched,
  newBackupStatus,
  newVerification,
  type RestoreRecord,
  type Verification,
} from "@swarmkit/spec/backups";
import { toPrintable } from "../printable.ts";
import { formatTransfer } from "../progress.ts";
import { formatBytes } from "../quantity.ts";
import type { Table } from "../table.ts";
import { formatRelative } from "../time.ts";

/** A backup that has been due for longer is held up. This also allows for the error of the client's clock. */
const startMsMax = 15_000;

export interface ListedBackup
  extends Pick<BackupEntry, "bytes" | "files" | "id" | "lineage" | "method" | "service"> {
  readonly time: string;
  readonly notes: readonly string[];
}

export interface ListedStatus extends Pick<BackupStatus, "backupId" | "bytes" | "schedule"> {
  readonly name: string;
  readonly state: string;
  /** Empty if there is none. */
  readonly savedAt: string;
  readonly nextAt: string;
  readonly verifiedAt: string;
  readonly verifiedId: string;
  readonly messages: readonly string[];
}

export function toListedBackup(
  backup: BackupEntry,
  verification: Verification = newVerification,
): ListedBackup {
  const { id, service, method, files, timeMs, bytes } = backup;
  const hasFailed = verification.failedIds.includes(id);
  const marks = {
    unscheduled: backup.isUnscheduled,
    pinned: backup.isPinned,
    lost: backup.isLost,
    foreign: backup.isForeign,
    [`swarm ${backup.otherSwarmId}`]: backup.otherSwarmId !== "",
    "may lack files": files.some(({ warning }) => warning !== undefined),
    verified: id === verification.backupId && !hasFailed,
    "verify failed": hasFailed,
  };
  const notes = Object.entries(marks).flatMap(([note, applies]) => (applies ? note : []));
  return {
    id,
    service,
    time: formatTime(timeMs),
    method,
    files,
    bytes,
    lineage: backup.lineage || "original",
    notes,
  };
}

export function toBackupTable(backups: readonly ListedBackup[], nowMs: number): Table {
  return {
    columns: ["ID", "Service", "Time", "Age", "Method", "Files", "Size", "Lineage", "Notes"],
    rows: backups.map(({ id, service, time, method, files, bytes, lineage, notes }) => [
      id,
      service,
      time,
      formatAge(Date.parse(time), nowMs),
      method,
      [...new Set(files.map(({ path }) => path))].join(", "),
      bytes ? formatBytes(bytes) : "",
      lineage,
      notes.join(", "),
    ]),
  };
}

export function toListedStatus(
  name: string,
  nowMs: number,
  status: BackupStatus = newBackupStatus,
  restore: RestoreRecord | undefined = undefined,
  verification: Verification = newVerification,
): ListedStatus {
  const { backupId, bytes, schedule, error, warning } = status;
  const hasFailedRestore = restore?.phase === "failed" && restore.isIncomplete;
  const states = {
    "restore waiting": restore?.phase === "waiting",
    restoring: restore !== undefined && (isRestoreActive(restore) || isRestoreWatched(restore)),
    "restore failed": hasFailedRestore,
    running: status.isRunning,
    failed: error !== "",
    overdue: status.isOverdue,
    "schedule removed": hasLostSchedule(status),
    "verify failed": verification.error !== "",
    "not scheduled": schedule === "",
    pending: backupId === "" || status.isOutdated,
    waiting: status.nextAt > 0 && status.nextAt + startMsMax < nowMs,
  };
  const [state = "ok"] = Object.entries(states).find(([, applies]) => applies) ?? [];
  const restoreError =
    restore?.phase === "failed" ? `the last restore failed: ${restore.error}` : "";
  const verifyError = verification.error && `the last verification failed: ${verification.error}`;
  const omissions = error !== "" || warning.includes(status.omissions) ? "" : status.omissions;
  const messages = [error, warning, omissions, restoreError, verifyError].filter(Boolean);
  const times = {
    savedAt: formatTime(status.savedAt),
    nextAt: formatTime(Math.max(status.nextAt, status.retryAt)),
    verifiedAt: formatTime(verification.verifiedAt),
  };
  return {
    name,
    state,
    schedule,
    backupId,
    bytes,
    ...times,
    verifiedId: verification.backupId,
    messages,
  };
}

export function toStatusTable(statuses: readonly ListedStatus[], nowMs: number): Table {
  return {
    columns: [
      "Service",
      "Schedule",
      "State",
      "Last Backup",
      "Size",
      "Next Backup",
      "Last Verified",
    ],
    rows: statuses.map(({ name, schedule, state, savedAt, bytes, nextAt, verifiedAt }) => [
      name,
      schedule,
      state,
      savedAt === "" ? "never" : formatAge(Date.parse(savedAt), nowMs),
      savedAt === "" ? "" : formatBytes(bytes),
      schedule && nextAt && formatRelative(Math.max(Date.parse(nextAt), nowMs), nowMs),
      verifiedAt === "" ? "never" : formatAge(Date.parse(verifiedAt), nowMs),
    ]),
  };
}

export const checkActivities = {
  check: "Checking the repository",
  read: "Reading all data in the repository",
  repair: "Repairing the repository",
  confirm: "Saving the live data, and checking the repository again",
} as const;

export function describeCheck(
  { checkedAt, damage, error, phase }: CheckRecord,
  nowMs: number,
): readonly string[] {
  const lines = [
    damage && `The repository is damaged: ${damage}; run 'swarmctl backup repair'`,
    error && `The last check or repair failed: ${error}`,
    phase === "idle" ? "" : checkActivities[phase],
    checkedAt === 0 ? "" : `Last checked: ${formatAge(checkedAt, nowMs)}`,
  ];
  return lines.filter(Boolean).map((line) => toPrintable(line));
}

/** `totalBytes` is the size of the backup, or 0 if it is not known. */
export function describeRestore(
  name: string,
  restore: RestoreRecord,
  totalBytes = 0,
): { readonly text: string; readonly detail: string } {
  const { phase, loadedBytes, error, reverts } = restore;
  if (isRestoreWatched(restore))
    return { text: `${name}: waiting for the service to stay up`, detail: "" };
  if (phase === "waiting") return { text: `${name}: waiting for its turn`, detail: "" };
  if (phase === "replacing") return { text: `${name}: replacing the volumes`, detail: "" };
  if (reverts.length > 0)
    return { text: `${name}: copying ${reverts.map((it) => it.name).join(", ")}`, detail: "" };
  const retry = error && ` again, because ${error}`;
  return {
    text: `${name}: loading the backup${retry}`,
    detail: formatTransfer(loadedBytes, totalBytes),
  };
}

/** Prefixes each line. */
export function formatNotes(prefix: string, notes: string): string {
  const lines = notes.split("\n").filter(Boolean);
  return lines.map((line) => `${prefix}: ${toPrintable(line)}\n`).join("");
}

function formatAge(timeMs: number, nowMs: number): string {
  return formatRelative(Math.min(timeMs, nowMs), nowMs);
}

function formatTime(timeMs: number): string {
  return timeMs === 0 ? "" : formatBackupTime(timeMs);
}
