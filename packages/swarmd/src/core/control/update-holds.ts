// Decides whether a new spec must pass a pre-deploy hook or canaries, in the transaction that stores it.
import type { Service, ServiceSpec, TaskSpec } from "@swarmkit/proto/types";
import { isJob } from "@swarmkit/spec";
import { readPolicy } from "@swarmkit/spec/policies";
import {
  type HoldRecord,
  holdRecords,
  isCronJob,
  newHold,
  preDeployPolicy,
  withoutCredentials,
} from "@swarmkit/spec/releases";
import { isEqual } from "../lib/equal.ts";
import type { Millis } from "../lib/time.ts";
import { applyHold, findHold, findHoldAfterHook } from "../store/holds.ts";
import { removeRecord } from "../store/records.ts";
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
  const isSame = before !== undefined && isSameVersion(before.spec, service.spec);
  const isNewHook =
    old?.stage === "hook" && before !== undefined && hookOf(before) !== hookOf(service);
  const hold = isSame && !isNewHook ? old : findFirstHold(service, now);
  if (hold === undefined)
    return skipHold(tx, old === undefined ? service : { ...service, updateStatus: undefined });
  const updateStatus = hold === old ? before?.updateStatus : undefined;
  return applyHold(tx, { ...service, updateStatus }, hold, now);
}

export function skipHold(tx: WriteTransaction, service: Service): Service {
  removeRecord(tx, holdRecords, service.id);
  return service;
}

function findFirstHold(service: Service, now: Millis): HoldRecord | undefined {
  const { previousSpec, spec } = service;
  // Deploying the proven version again is a rollback.
  if (previousSpec !== undefined && isSameVersion(previousSpec, spec)) return undefined;
  if (hookOf(service) === "") return findHoldAfterHook(service, false, now);
  return { ...newHold, stage: "hook", since: now };
}

function hookOf({ spec }: Service): string {
  return readPolicy(preDeployPolicy, spec);
}

/** Whether the tasks of both specs run the same software with the same settings, wherever they run. */
function isSameVersion(left: ServiceSpec, right: ServiceSpec): boolean {
  const versionOf = (spec: ServiceSpec): TaskSpec => ({
    ...withoutCredentials(spec).task,
    placement: undefined,
  });
  return isEqual(versionOf(left), versionOf(right));
}
