// The periods between each saved state and its restore, of which the swarm knows only what its nodes report.

import { resourceKinds } from "@swarmkit/spec/labels";
import { defineRecordKind, type RecordKind } from "@swarmkit/spec/records";
import type { Millis } from "../lib/time.ts";
import { findRecord } from "../records/records.ts";
import type { ReadView } from "../store/types.ts";

export const periodsKey = "periods";

interface LostHistory {
  /** Each is `START-END`, in Unix milliseconds. */
  readonly periods: readonly string[];
  /** Where the restored states have had the slots' directories, as `SLOT HOSTNAME@END`. A slot leaves such a host knowingly. */
  readonly knownHosts: readonly string[];
}

export const lostHistoryRecords: RecordKind<LostHistory> = defineRecordKind<LostHistory>(
  resourceKinds.lostHistory,
  "The periods whose changes a restore has lost",
  { periods: [], knownHosts: [] },
);

/** Returns undefined unless a restore has lost that time. The tasks that a recovery itself creates date from the period's end. */
export function findLostPeriodEnd(view: ReadView, at: Millis): Millis | undefined {
  return findRecord(view, lostHistoryRecords, periodsKey)
    ?.periods.map((it) => it.split("-").map(Number))
    .find(([from = 0, to = 0]) => from < at && at < to)?.[1];
}
