// The results of the leader's scheduled checks for newer images. Times are Unix milliseconds.
import { resourceKinds } from "../labels.ts";
import { json, selectLike } from "../records/json-fields.ts";
import { defineRecordKind, type RecordKind } from "../records/record-kind.ts";

export interface ImageCheck {
  /** What the service had when the lookup began. The answer may be older than any image that it has got since. */
  readonly image: string;
  /** The tag's digest. Empty if the lookup failed. */
  readonly latest: string;
  readonly error: string;
  /** The number of failed lookups in a row. */
  readonly failures: number;
  readonly checkedAt: number;
}

/** Keyed by the service's ID. */
export interface ImageWatch {
  readonly checks: readonly ImageCheck[];
  /** The digests that must not be released automatically, oldest first. */
  readonly barred: readonly string[];
  /** The keys of the notices that the receivers have got, oldest first. */
  readonly told: readonly string[];
  /** The digests that the last automatic update has released. */
  readonly applied: readonly string[];
  /** Why the automatic update has failed since the last check. The next check clears it. */
  readonly failure: string;
  /** The backup that the update waits for, or 0, and when it was requested. */
  readonly ticket: number;
  readonly requestedAt: number;
}

const anyCheck: ImageCheck = { image: "", latest: "", error: "", failures: 0, checkedAt: 0 };
export const newWatch: ImageWatch = {
  checks: [],
  barred: [],
  told: [],
  applied: [],
  failure: "",
  ticket: 0,
  requestedAt: 0,
};

export const watchRecords: RecordKind<ImageWatch> = defineRecordKind<ImageWatch>(
  resourceKinds.imageWatch,
  "Checks for newer images, and automatic updates",
  { ...newWatch, checks: json((list) => selectLike(list, anyCheck)) },
);
