// A service's history. A revision is stored when it is replaced, so a record never changes and a service that was
// never updated has none. The current revision is the service itself.

import type { Any, Resource, Service, ServiceSpec } from "@swarmkit/proto/types";
import { rootAuthor } from "../access/grant.ts";
import { resourceKinds, serviceMarkers } from "../labels.ts";
import { toWrittenSpec } from "../local-data/kept-mounts.ts";
import { canaryWeightPolicy } from "../policies/release-policies.ts";
import { defineRecordKind, type RecordKind } from "../records/record-kind.ts";
import { toStarted } from "../stopped.ts";
import { findHoldReason, hasCanaries } from "./holds.ts";
import { ownerIdOf } from "./runs.ts";
import { readSpecPayload, toSpecPayload } from "./versions.ts";

/** Per service, including the current one. */
export const revisionsMax = 10;
/** A larger spec is not kept, so that an update still fits in a Raft entry. */
export const revisionBytesMax: number = 128 * 1024;

export type RevisionOutcome =
  | "deployed"
  | "in progress"
  | "held"
  | "paused"
  | "interrupted"
  | "failed"
  | "superseded"
  | "rolled back";

/**
 * Keyed by `revisionKey`. The resource's payload is the spec. Until its first update, a service that a user created has
 * a record under its plain ID, in which only `nextAuthor` is set.
 */
export interface RevisionRecord {
  readonly number: number;
  /** 0 if unknown. */
  readonly createdAt: number;
  readonly cause: string;
  /** Empty if the swarm made the revision itself, or if an earlier release recorded it. */
  readonly author: string;
  readonly outcome: RevisionOutcome;
  /** The revision never got past its pre-deploy hook or its canaries. */
  readonly isUnreleased: boolean;
  /** The next revision. Its digest shows whether a leader that keeps no history has changed the service since. */
  readonly nextAt: number;
  readonly nextCause: string;
  readonly nextAuthor: string;
  readonly nextDigest: string;
}

export const noRevision: RevisionRecord = {
  number: 0,
  createdAt: 0,
  cause: "",
  author: "",
  outcome: "deployed",
  isUnreleased: false,
  nextAt: 0,
  nextCause: "",
  nextAuthor: "",
  nextDigest: "",
};

export const revisionRecords: RecordKind<RevisionRecord> = defineRecordKind<RevisionRecord>(
  resourceKinds.revision,
  "Earlier revisions of services",
  noRevision,
);

/** Keyed like the revision that it describes. Clients write it, so that the message is not part of any spec. */
export interface MessageRecord {
  readonly number: number;
  /** The revision's digest. Under a leader that keeps no history, a later spec can have the same number. */
  readonly digest: string;
  readonly message: string;
}

export const messageRecords: RecordKind<MessageRecord> = defineRecordKind<MessageRecord>(
  resourceKinds.revisionMessage,
  "Messages that describe revisions of services",
  { number: 0, digest: "", message: "" },
);

export function revisionKey(ownerKey: string, number: number): string {
  return `${ownerKey}/${number}`;
}

export type Revision = Pick<
  RevisionRecord,
  "number" | "createdAt" | "cause" | "outcome" | "author"
>;

/** `last` is the newest stored revision, or else the record of the service's creator. */
export function describeCurrent(service: Service, last: RevisionRecord | undefined): Revision {
  const outcome = findOutcome(service);
  const { meta, spec } = service;
  if (last === undefined || last.number === 0) {
    // Only a user's service has a record of its creator, so that a swarm without users writes nothing more.
    const author = last?.nextAuthor ?? (ownerIdOf(spec) === undefined ? rootAuthor : "");
    const createdAt = (meta.createdAt?.seconds ?? 0) * 1000;
    return { number: 1, createdAt, cause: "initial", outcome, author };
  }
  if (last.nextDigest === digestRevision(spec)) {
    const { nextAt: createdAt, nextAuthor: author, nextCause: cause } = last;
    return { number: last.number + 1, createdAt, cause, outcome, author };
  }
  return {
    number: last.number + 2,
    createdAt: 0,
    cause: "unrecorded updates",
    outcome,
    author: "",
  };
}

/** Whether a hook, canaries or the user keep the service's newest spec from replacing all tasks. */
export function isUpdateHeld(service: Service): boolean {
  return findHoldReason(service) !== undefined || hasCanaries(service);
}

function findOutcome(service: Service): RevisionOutcome {
  const reason = findHoldReason(service);
  if (reason === "hook" || reason === "staged" || reason === "promotion") return "held";
  if (reason === "paused") return "paused";
  const state = service.updateStatus?.state;
  if (state === "PAUSED" || state === "ROLLBACK_PAUSED") return "failed";
  return state === "UPDATING" || state === "ROLLBACK_STARTED" ? "in progress" : "deployed";
}

/** Removes what a history must not keep. */
export function withoutCredentials(spec: ServiceSpec): ServiceSpec {
  const { container } = spec.task;
  if (container?.pullOptions === undefined) return spec;
  return { ...spec, task: { ...spec.task, container: { ...container, pullOptions: undefined } } };
}

/** Equal for two specs of the same revision. Scaling, stopping, the canaries' weight, kept mounts and new registry credentials make no revision. */
export function digestRevision(spec: ServiceSpec): string {
  const {
    [serviceMarkers.restartDependents]: _marker,
    [serviceMarkers.stopped]: _count,
    [canaryWeightPolicy.label]: _weight,
    ...labels
  } = spec.annotations.labels;
  const annotations = { ...spec.annotations, labels };
  const text = JSON.stringify(
    { ...withoutCredentials(toWrittenSpec(spec)), annotations, replicated: undefined },
    sortKeys,
  );
  // Two FNV-1a hashes with different multipliers.
  let [low, high] = [0x811c9dc5, 0x811c9dc5];
  for (let position = 0; position < text.length; position += 1) {
    low = Math.imul(low ^ text.charCodeAt(position), 0x01000193);
    high = Math.imul(high ^ text.charCodeAt(position), 0x5bd1e995);
  }
  return `${(high >>> 0).toString(16)}-${(low >>> 0).toString(16)}`;
}

/** Maps have no order on the wire. */
function sortKeys(this: Record<string, unknown>, key: string, converted: unknown): unknown {
  const value = this[key];
  if (value instanceof Uint8Array) return value.join();
  if (typeof value !== "object" || value === null || Array.isArray(value)) return converted;
  const entries = Object.entries(value).filter(([name]) => !name.startsWith("$"));
  return Object.fromEntries(entries.sort(([left], [right]) => (left < right ? -1 : 1)));
}

/** Returns undefined if the spec is too large. */
export function toRevisionPayload(spec: ServiceSpec): Any | undefined {
  const payload = toSpecPayload(withoutCredentials(toStarted(spec)));
  return payload.value.length > revisionBytesMax ? undefined : payload;
}

export function readRevisionSpec({ payload }: Resource): ServiceSpec | undefined {
  return readSpecPayload(payload);
}
