// Decides whether a new spec must pass a pre-deploy hook or canaries, in the transaction that stores it.

import type { Service, ServiceSpec } from "@swarmkit/proto/types";
import { isJob } from "@swarmkit/spec";
import { hasPreDeployHook } from "@swarmkit/spec/pods";
import { readPolicy } from "@swarmkit/spec/policies";
import {
  type HoldRecord,
  holdRecords,
  isCronJob,
  isSameVersion,
  newHold,
  preDeployPolicy,
} from "@swarmkit/spec/releases";
import { type Millis, toTimestamp } from "../lib/time.ts";
import { addNetworks, networksOf, repeatChanges, withoutExposure } from "../model/merge-specs.ts";
import { applyHold, findBaseSettings, findHold, findHoldAfterHook } from "../records/holds.ts";
import { inForce } from "../records/in-force.ts";
import { removeRecord } from "../records/records.ts";
import type { WriteTransaction } from "../store/types.ts";

/** Returns the service to store. `before` is undefined for a new service. */
export function holdUpdate(
  tx: WriteTransaction,
  before: Service | undefined,
  given: Service,
  now: Millis,
): Service {
  if (isJob(given.spec) || isCronJob(given.spec)) return skipHold(tx, given);
  const old = before && findHold(tx, before);
  // A first version that never passed its hook must not become the rollback target.
  const hasNeverRun = old !== undefined && before?.previousSpec === undefined;
  const service = hasNeverRun
    ? { ...given, previousSpec: undefined, previousSpecVersion: undefined }
    : given;
  const isSame = before !== undefined && isSameVersion(before.spec.task, service.spec.task);
  const isNewHook =
    old?.stage === "hook" && before !== undefined && hookOf(before) !== hookOf(service);
  const hold = isSame && !isNewHook ? old : findFirstHold(service, now);
  if (hold === undefined) {
    const unheld = old === undefined ? service : { ...service, updateStatus: undefined };
    return skipHold(tx, keepNetworks(unheld, now));
  }
  const updateStatus = hold === old ? before?.updateStatus : undefined;
  const base = before === undefined ? withoutExposure(service.spec) : findBase(tx, before, service);
  return applyHold(tx, { ...service, updateStatus }, hold, now, base);
}

/** A new version starts from whatever is in force. Any other change needs no new task, and applies at once. */
function findBase(tx: WriteTransaction, before: Service, { spec }: Service): ServiceSpec {
  const current = inForce(tx, before).spec;
  if (!isSameVersion(before.spec.task, spec.task)) return current;
  return repeatChanges(findBaseSettings(tx, before) ?? current, before.spec, spec);
}

/** The updater would set the status too late, after the allocator has released the old networks' virtual IPs. */
function keepNetworks(service: Service, now: Millis): Service {
  const { previousSpec, spec, updateStatus } = service;
  if (updateStatus !== undefined || previousSpec === undefined) return service;
  if (addNetworks(spec, networksOf(previousSpec)) === spec) return service;
  const startedAt = toTimestamp(now);
  return {
    ...service,
    updateStatus: { state: "UPDATING", message: "update in progress", startedAt },
  };
}

export function skipHold(tx: WriteTransaction, service: Service): Service {
  removeRecord(tx, holdRecords, service.id);
  return service;
}

function findFirstHold(service: Service, now: Millis): HoldRecord | undefined {
  const { previousSpec, spec } = service;
  // Deploying the proven version again is a rollback.
  if (previousSpec !== undefined && isSameVersion(previousSpec.task, spec.task)) return undefined;
  if (!hasPreDeployHook(spec)) return findHoldAfterHook(service, now);
  return { ...newHold, stage: "hook", since: now };
}

function hookOf({ spec }: Service): string {
  return readPolicy(preDeployPolicy, spec);
}
