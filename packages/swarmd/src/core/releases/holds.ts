// Reads and writes the hold on a service's update, together with the update status that mirrors it.

import type { Service, ServiceSpec, UpdateStatus } from "@swarmkit/proto/types";
import { isStopped, toStopped } from "@swarmkit/spec";
import { withLiveReplicas } from "@swarmkit/spec/autoscale";
import { withKeptMounts } from "@swarmkit/spec/data-model";
import { findInForce } from "@swarmkit/spec/in-force";
import { type CredentialReach, withCurrentCredentials } from "@swarmkit/spec/pods";
import { readPolicy } from "@swarmkit/spec/policies";
import {
  canaryPolicy,
  canaryWeightPolicy,
  describeHold,
  type HoldRecord,
  holdRecords,
  newHold,
  promoteAfterPolicy,
  readSpecPayload,
  toSettingsPayload,
} from "@swarmkit/spec/releases";
import { assert } from "../lib/assert.ts";
import { type Millis, toTimestamp } from "../lib/time.ts";
import { findResource, putRecord, removeRecord } from "../records/records.ts";
import type { ReadView, WriteTransaction } from "../store/types.ts";

const canaryLabels = new Set(
  [canaryPolicy, canaryWeightPolicy, promoteAfterPolicy].map(({ label }) => label),
);

export function findHold(view: ReadView, service: Service): HoldRecord | undefined {
  return findInForce(view, service).hold;
}

/** Returns the settings from before the held update, without those that a canary adds. */
export function findBaseSettings(view: ReadView, service: Service): ServiceSpec | undefined {
  if ((findHold(view, service)?.stage ?? "rollout") === "rollout") return undefined;
  return readSpecPayload(findResource(view, holdRecords, service.id)?.payload);
}

/**
 * Returns the spec that a rollback restores. A held update may have brought its canary settings with it. They stay,
 * because the next attempt would otherwise replace every task at once. Scaling during the hold stays too.
 */
export function findRollbackSpec(
  view: ReadView,
  service: Service,
  reach?: CredentialReach,
): ServiceSpec | undefined {
  if (service.previousSpec === undefined) return undefined;
  const { spec } = service;
  const base = findBaseSettings(view, service);
  const earlier = withKeptMounts(view, withCurrentCredentials(service.previousSpec, [spec], reach));
  const previousSpec =
    base === undefined
      ? withLiveReplicas(earlier, spec)
      : isStopped(base)
        ? toStopped(earlier)
        : { ...earlier, replicated: base.replicated };
  if (findHold(view, service) === undefined) return previousSpec;
  if (readPolicy(canaryPolicy, previousSpec).amount > 0) return previousSpec;
  const kept = Object.entries(spec.annotations.labels).filter(([label]) => canaryLabels.has(label));
  const labels = { ...previousSpec.annotations.labels, ...Object.fromEntries(kept) };
  return { ...previousSpec, annotations: { ...previousSpec.annotations, labels } };
}

/** Writes the record, and returns the service with the matching status, for the caller to write. `base` replaces the stored settings. */
export function applyHold(
  tx: WriteTransaction,
  service: Service,
  hold: HoldRecord,
  now: Millis,
  base?: ServiceSpec,
): Service {
  const record = { ...hold, specIndex: service.specVersion?.index ?? 0 };
  putRecord(tx, holdRecords, service.id, record, base && toSettingsPayload(base));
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
export function findHoldAfterHook(service: Service, now: Millis): HoldRecord | undefined {
  const hasCanaries = readPolicy(canaryPolicy, service.spec).amount > 0;
  // A first deployment has no other version to compare the canaries with.
  if (!hasCanaries || service.previousSpec === undefined) return undefined;
  return { ...newHold, stage: "canary", since: now };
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
