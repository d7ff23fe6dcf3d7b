// The text of `backup` events. Progress and repeated failures are not events.

import { wireTexts } from "../text/wire-texts.ts";
import type { CheckRecord } from "./checks.ts";
import {
  type BackupStatus,
  hasLostSchedule,
  isRestoreActive,
  type RestoreRecord,
} from "./records.ts";

export function describeStatusChange(old: BackupStatus, status: BackupStatus): string | undefined {
  const { backupId, bytes, error, isOverdue, warning } = status;
  if (status.removal !== "" && status.removal !== old.removal) return status.removal;
  if (backupId !== "" && backupId !== old.backupId)
    return wireTexts.backupSaved.format(backupId, bytes, warning && `: ${warning}`);
  const parts = [
    hasLostSchedule(status) && !hasLostSchedule(old) && "schedule removed",
    isOverdue && !old.isOverdue && "overdue",
    error !== "" && error !== old.error && `failed: ${error}`,
  ];
  return parts.filter(Boolean).join(", ") || undefined;
}

export function describeRestoreChange(
  old: RestoreRecord | undefined,
  restore: RestoreRecord,
): string | undefined {
  const { backupId, error, id, phase } = restore;
  const describe = (change: string): string => {
    if (restore.reverts.length > 0) return `revert to an old copy ${change}`;
    return backupId ? wireTexts.restoreChanged.format(backupId, change) : `restore ${change}`;
  };
  if (isRestoreActive(restore))
    return old?.id === id && isRestoreActive(old) ? undefined : describe("started");
  if (old?.id === id && old.phase === phase) return undefined;
  return describe(phase === "failed" ? `failed: ${error}` : phase);
}

export function describeCheckChange(old: CheckRecord, check: CheckRecord): string | undefined {
  const { checkedAt, damage, error } = check;
  if (damage !== old.damage)
    return damage === "" ? "repository repaired" : `repository damaged: ${damage}`;
  if (error !== "" && old.error === "") return `check failed: ${error}`;
  return checkedAt !== old.checkedAt && damage === "" ? "repository checked" : undefined;
}
