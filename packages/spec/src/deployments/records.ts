// The record of a stack's newest deployment. It is not a lock: a later deployment replaces it at any time.
import { resourceKinds } from "../labels.ts";
import { defineRecordKind, oneOf, type RecordKind } from "../records/record-kind.ts";
import { type StackRecord, stackRecords } from "../releases/stack-revisions.ts";
import { listRecords, type SwarmState } from "../swarm-state.ts";

/** The leader takes a client for gone after this long without a report. */
export const deploymentLeaseMs = 30_000;
/** In each list of a record, which is rewritten with every change of the deployment. */
export const keptNamesMax = 20;

/** The stored files of one revision, compressed. Every manager keeps them in memory. */
export const projectFilesBytesMax: number = 256 * 1024;

/** Keyed by the stack's name. Earlier releases write only the digest. */
export interface DeploymentRecord {
  /** Identifies the desired state. */
  readonly digest: string;
  /**
   * - `running`: a client holds the lease.
   * - `applied`: the client has made every change and is gone. The leader waits for the outcome.
   * - `interrupted`: the client is gone, and changes remain.
   */
  readonly state: "ended" | "running" | "applied" | "interrupted";
  readonly cause: string;
  /** When the command started, by the leader's clock. */
  readonly startedAt: number;
  /** Makes each report a change of the record, which renews the lease. */
  readonly reports: number;
  /** The revisions from this number on are the deployment's. */
  readonly firstRevision: number;
  readonly changed: readonly string[];
  readonly pending: readonly string[];
  /** Identifies the spec of each pending service at the interruption. */
  readonly pendingDigests: readonly string[];
  /** Identifies the specs of the stack's services after the last change. */
  readonly fingerprint: number;
}

export const noDeployment: DeploymentRecord = {
  digest: "",
  state: "ended",
  cause: "",
  startedAt: 0,
  reports: 0,
  firstRevision: 0,
  changed: [],
  pending: [],
  pendingDigests: [],
  fingerprint: 0,
};

export const deploymentRecords: RecordKind<DeploymentRecord> = defineRecordKind<DeploymentRecord>(
  resourceKinds.deployment,
  "The newest deployment of each stack",
  {
    ...noDeployment,
    state: oneOf(["ended", "running", "applied", "interrupted"], { unknown: "ended" }),
  },
  ".",
);

/** Whether the deployment has changes left that only a client can make. */
export function isUnfinished({ pending, state }: DeploymentRecord): boolean {
  return state !== "ended" && pending.length > 0;
}

/** Oldest first. */
export function listStackRevisions(state: SwarmState, stack: string): readonly StackRecord[] {
  return [...listRecords(state, stackRecords, `${stack}/`).values()].sort(
    (left, right) => left.number - right.number,
  );
}

/** Undefined until the client has recorded it, and for a deployment that changes nothing. */
export function findOwnRevision(
  state: SwarmState,
  stack: string,
  { cause, firstRevision }: DeploymentRecord,
): StackRecord | undefined {
  const latest = listStackRevisions(state, stack).at(-1);
  return latest?.cause === cause && latest.number >= firstRevision ? latest : undefined;
}
