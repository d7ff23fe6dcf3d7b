// Reads and writes the hold on a service's update, together with the update status that mirrors it.
import type { Service, UpdateStatus } from "@swarmkit/proto/types";
import { readPolicy } from "@swarmkit/spec/policies";
import {
  canaryPolicy,
  describeHold,
  type HoldRecord,
  holdRecords,
  newHold,
} from "@swarmkit/spec/releases";
import { assert } from "../lib/assert.ts";
import { type Millis, toTimestamp } from "../lib/time.ts";
import { findRecord, putRecord, removeRecord } from "./records.ts";
import type { ReadView, WriteTransaction } from "./types.ts";

/** Ignores the record if a leader without holds has updated the service since, because that update was not held. */
export function findHold(view: ReadView, service: Service): HoldRecord | undefined {
  const { id, specVersion, updateStatus } = service;
  if (updateStatus?.state !== "PAUSED" && updateStatus?.state !== "UPDATING") return undefined;
  const hold = findRecord(view, holdRecords, id);
  return hold?.specIndex === (specVersion?.index ?? 0) ? hold : undefined;
}

/** Writes the record, and returns the service with the matching status, for the caller to write. */
export function applyHold(
  tx: WriteTransaction,
  service: Service,
  hold: HoldRecord,
  now: Millis,
): Service {
  putRecord(tx, holdRecords, service.id, { ...hold, specIndex: service.specVersion?.index ?? 0 });
  const startedAt = service.updateStatus?.startedAt ?? toTimestamp(now);
  return { ...service, updateStatus: { ...describeHold(hold), startedAt } };
}

/** `undefined` ends the hold, and the update continues. */
export function writeHold(
  tx: WriteTransaction,
  service: Service,
  hold: HoldRecord | undefined,
  now: Millis,
): void {
  const changed =
    hold === undefined ? release(tx, service, now) : applyHold(tx, service, hold, now);
  assert(tx.update("service", changed).ok, "a hold was written with a stale service");
}

/** Returns what still holds the update once its hook has succeeded or been waived. */
export function findHoldAfterHook(
  service: Service,
  isPaused: boolean,
  now: Millis,
): HoldRecord | undefined {
  const hasCanaries = readPolicy(canaryPolicy, service.spec).amount > 0;
  // A first deployment has no other version to compare the canaries with.
  if (hasCanaries && service.previousSpec !== undefined) {
    return { ...newHold, stage: "canary", since: now, isPaused };
  }
  return isPaused ? { ...newHold, since: now, isPaused } : undefined;
}

function release(tx: WriteTransaction, service: Service, now: Millis): Service {
  removeRecord(tx, holdRecords, service.id);
  const updating: UpdateStatus = {
    state: "UPDATING",
    message: "update in progress",
    startedAt: service.updateStatus?.startedAt ?? toTimestamp(now),
  };
  return { ...service, updateStatus: service.previousSpec === undefined ? undefined : updating };
}
