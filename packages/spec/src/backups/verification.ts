// The record of the test restores that prove a service's backups, and what it reports. Times are Unix milliseconds.
import type { ServiceSpec } from "@swarmkit/proto/types";
import { hashId } from "../fnv.ts";
import { resourceKinds } from "../labels.ts";
import {
  backupCommandPolicy,
  backupMethodPolicy,
  restoreCommandPolicy,
  verifyCommandPolicy,
} from "../policies/backup-policies.ts";
import { showPolicy } from "../policies/policy.ts";
import { defineRecordKind, type RecordKind } from "../records/record-kind.ts";
import { savesDump } from "./dump-commands.ts";

/** Has the key of the backup status, and likewise outlives the service. */
export interface Verification {
  readonly serviceId: string;
  readonly repositoryId: string;
  /** The newest backup that has passed, when it was saved, and when it last passed. */
  readonly backupId: string;
  readonly savedAt: number;
  readonly verifiedAt: number;
  /** Says which files that backup may lack. */
  readonly warning: string;
  /** The backups that the verify command has rejected, and that have not passed since. Other failures say nothing about the data. */
  readonly failedIds: readonly string[];
  /** Why the latest backup has not passed. */
  readonly error: string;
  readonly failures: number;
  /** When a verification is due regardless of the interval, or 0. */
  readonly nextAt: number;
  /** A digest of the settings that a restore depends on. */
  readonly digest: string;
  /** When those changed, or 0 once a backup has been saved with them. */
  readonly changedAt: number;
  readonly isRunning: boolean;
  readonly isCanceled: boolean;
  /** The latest request: its number, whether it is unfinished, its backup (empty for the latest), and why it failed. */
  readonly ticket: number;
  readonly isRequested: boolean;
  readonly requestedId: string;
  readonly requestError: string;
  readonly requestWarning: string;
}

export const newVerification: Verification = {
  serviceId: "",
  repositoryId: "",
  backupId: "",
  savedAt: 0,
  verifiedAt: 0,
  warning: "",
  failedIds: [],
  error: "",
  failures: 0,
  nextAt: 0,
  digest: "",
  changedAt: 0,
  isRunning: false,
  isCanceled: false,
  ticket: 0,
  isRequested: false,
  requestedId: "",
  requestError: "",
  requestWarning: "",
};

export const verificationRecords: RecordKind<Verification> = defineRecordKind(
  resourceKinds.backupVerification,
  "The test restores of each service's backups",
  newVerification,
);

/** The image and the directories matter only to a dump, which is loaded by the one into the others. */
export function digestRecipe(spec: ServiceSpec, paths: readonly string[]): string {
  const policies = [
    backupCommandPolicy,
    backupMethodPolicy,
    restoreCommandPolicy,
    verifyCommandPolicy,
  ];
  const loader = savesDump(spec) ? [spec.task.container?.image, paths] : [];
  return hashId(JSON.stringify([policies.map((it) => showPolicy(it, spec)), loader])).toString(36);
}

export function describeVerificationChange(
  old: Verification,
  next: Verification,
): string | undefined {
  if (old.isRequested && !next.isRequested)
    return next.requestError
      ? `verification failed: ${next.requestError}`
      : `verified ${next.requestedId}${next.requestWarning && `: ${next.requestWarning}`}`;
  if (next.error !== "" && next.error !== old.error) return `verification failed: ${next.error}`;
  return next.verifiedAt > old.verifiedAt
    ? `verified ${next.backupId}${next.warning && `: ${next.warning}`}`
    : undefined;
}
