// The record of the repository's checks and repairs. Times are Unix milliseconds.
import { resourceKinds } from "../labels.ts";
import { defineRecordKind, oneOf, type RecordKind } from "../records/record-kind.ts";

/** `check` reads one part of the data, and `read` all of it. A repair saves the live data before `confirm`. */
export const checkPhases = ["idle", "check", "read", "repair", "confirm"] as const;
/** Each daily check reads one part. */
export const dataPartCount = 7;

/** Keyed by restic's ID of the repository, so that damage is remembered after a change to another one and back. */
export interface CheckRecord {
  readonly phase: (typeof checkPhases)[number];
  /** When the latest check was completed, or 0. */
  readonly checkedAt: number;
  readonly nextAt: number;
  /** The part of the data to read next, from 1. Only a completed check advances it. */
  readonly part: number;
  /** Why the latest check or repair was not completed. */
  readonly error: string;
  readonly failures: number;
  /** Empty if none is known. Only reading all data without an error clears it. */
  readonly damage: string;
  /** The backups that are known to lack data. */
  readonly lostIds: readonly string[];
  /** The backups of the swarm that have lost only pushed images, including those that the latest repair has kept. */
  readonly imagelessIds: readonly string[];
  /** The backups that the latest repair has made whole. */
  readonly healedIds: readonly string[];
  readonly isForced: boolean;
  /** The backups that had been reported as lost when the user forced the repair. */
  readonly abandonedIds: readonly string[];
  /** Damaged packs that an old restic could only drop from the index. They exist until the next prune. */
  readonly droppedPacks: readonly string[];
}

export const newCheck: CheckRecord = {
  phase: "idle",
  checkedAt: 0,
  nextAt: 0,
  part: 1,
  error: "",
  failures: 0,
  damage: "",
  lostIds: [],
  imagelessIds: [],
  healedIds: [],
  isForced: false,
  abandonedIds: [],
  droppedPacks: [],
};

export const checkRecords: RecordKind<CheckRecord> = defineRecordKind<CheckRecord>(
  resourceKinds.backupCheck,
  "Checks and repairs of the backup repository",
  { ...newCheck, phase: oneOf(checkPhases, { unknown: "idle" }) },
);
