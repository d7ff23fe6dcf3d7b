// Writes a service's history, in the transaction that replaces its spec.
import type { Service, ServiceSpec } from "@swarmkit/proto/types";
import { rootAuthor } from "@swarmkit/spec/access";
import { statusRecords } from "@swarmkit/spec/backups";
import { watchRecords } from "@swarmkit/spec/images";
import { claimKey, claimRecords } from "@swarmkit/spec/records";
import {
  describeCurrent,
  digestRevision,
  messageRecords,
  noRevision,
  type RevisionOutcome,
  revisionKey,
  revisionRecords,
  revisionsMax,
  toRevisionPayload,
} from "@swarmkit/spec/releases";
import { stackOf } from "@swarmkit/spec/stack";
import { toMs } from "@swarmkit/spec/text";
import type { Millis } from "../lib/time.ts";
import {
  changeRecord,
  findRecord,
  listRecords,
  putRecord,
  removeRecord,
} from "../records/records.ts";
import type { ReadView, WriteTransaction } from "../store/types.ts";
import { findHold } from "./holds.ts";
import { barDroppedImages } from "./image-watch.ts";

export interface Successor {
  readonly spec: ServiceSpec;
  readonly cause: string;
  readonly isRollback: boolean;
  readonly now: Millis;
}

/** Records the author of a new service's first revision, unless that is root, which a missing record implies. */
export function recordCreator(tx: WriteTransaction, serviceId: string): void {
  if (tx.author === "" || tx.author === rootAuthor) return;
  putRecord(tx, revisionRecords, serviceId, { ...noRevision, nextAuthor: tx.author });
}

/** Stores the service's current revision, unless the new spec belongs to the same one. */
export function recordRevision(tx: WriteTransaction, service: Service, next: Successor): void {
  const nextDigest = digestRevision(next.spec);
  if (nextDigest === digestRevision(service.spec)) return;
  const stored = [...listRecords(tx, revisionRecords, `${service.id}/`)].sort(
    ([, left], [, right]) => right.number - left.number,
  );
  const last = stored[0]?.[1] ?? findRecord(tx, revisionRecords, service.id);
  if (last?.number === 0) removeRecord(tx, revisionRecords, service.id);
  const current = describeCurrent(service, last);
  const record = {
    ...current,
    outcome: conclude(current.outcome, next.isRollback),
    isUnreleased: (findHold(tx, service)?.stage ?? "rollout") !== "rollout",
    nextAt: Math.floor(next.now),
    nextCause: next.cause,
    nextAuthor: tx.author,
    nextDigest,
  };
  barDroppedImages(tx, service, next.spec, record.outcome === "deployed");
  const key = revisionKey(service.id, current.number);
  putRecord(tx, revisionRecords, key, record, toRevisionPayload(service.spec));
  // A series of failures must not push out the revision that the tasks still run.
  const lastGood =
    record.outcome === "deployed"
      ? undefined
      : stored.find(([, old]) => old.outcome === "deployed");
  const byWorth =
    lastGood === undefined ? stored : [lastGood, ...stored.filter((old) => old !== lastGood)];
  for (const [oldKey] of byWorth.slice(revisionsMax - 2)) {
    removeRecord(tx, revisionRecords, oldKey);
    removeRecord(tx, messageRecords, oldKey);
  }
}

/** Returns when the service was created or got its present revision. Scaling makes no revision. */
export function findRevisedAt(view: ReadView, { id, meta }: Service): Millis {
  const times = [...listRecords(view, revisionRecords, `${id}/`).values()].map((it) => it.nextAt);
  return Math.floor(Math.max(toMs(meta.createdAt), ...times));
}

/** Call this before a removal, so that a restore can tell whether a backup has the service's last spec. */
export function keepRevisedAt(tx: WriteTransaction, service: Service): void {
  const { name } = service.spec.annotations;
  const stack = stackOf(service);
  const change = { revisedAt: findRevisedAt(tx, service) };
  if (stack) changeRecord(tx, claimRecords, claimKey({ kind: "service", name, stack }), change);
  else changeRecord(tx, statusRecords, name, change);
}

export function removeRevisions(tx: WriteTransaction, serviceId: string): void {
  removeRecord(tx, revisionRecords, serviceId);
  removeRecord(tx, watchRecords, serviceId);
  for (const key of listRecords(tx, revisionRecords, `${serviceId}/`).keys()) {
    removeRecord(tx, revisionRecords, key);
  }
  for (const key of listRecords(tx, messageRecords, `${serviceId}/`).keys()) {
    removeRecord(tx, messageRecords, key);
  }
}

function conclude(outcome: RevisionOutcome, isRollback: boolean): RevisionOutcome {
  if (isRollback) return "rolled back";
  return outcome === "deployed" || outcome === "failed" ? outcome : "superseded";
}
