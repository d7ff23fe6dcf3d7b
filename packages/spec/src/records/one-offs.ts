// A one-off is a job with one task that exists for as long as its client renews its lease. Like a run, it names the
// service that it belongs to, but it has no run record, so schedules, hooks and histories ignore it.
import { readLabel, resourceKinds, serviceMarkers } from "../labels.ts";
import type { Labeled } from "../policies/policy.ts";
import { defineRecordKind, type RecordKind } from "./record-kind.ts";

export const oneOffLeaseMs = 30_000;

/** Keyed by the job's ID. It holds no time, because each leader measures the lease on its own clock. */
export interface LeaseRecord {
  readonly ownerId: string;
  readonly renewals: number;
}

export const leaseRecords: RecordKind<LeaseRecord> = defineRecordKind<LeaseRecord>(
  resourceKinds.lease,
  "Leases of one-off tasks",
  { ownerId: "", renewals: 0 },
);

export function isOneOff({ annotations }: Labeled): boolean {
  return readLabel(annotations.labels, serviceMarkers.oneOff) !== undefined;
}

/** The marker's value if the service was scaled to 0, so that the command may rely on having the volumes to itself. */
export const exclusiveOneOff = "exclusive";

/** Why a task waits for another user of its volumes. Each ends a task's error. */
export const writerObstacles = {
  removed: "a task of a removed service is still stopping",
  oneOff: "a command of 'service run' is using its volumes",
  replica: "a task of the service is still using its volumes",
  import: "a command is importing one of its volumes",
  removal: "a command is removing one of its volumes",
  awaited: "another replica has its data there, and has not started yet",
} as const;
