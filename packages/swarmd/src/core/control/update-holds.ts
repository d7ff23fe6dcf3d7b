// Decides whether a new spec must pass a pre-deploy hook or canaries, in the transaction that stores it.

import type { Service, ServiceSpec, TaskSpec } from "@swarmkit/proto/types";
import { isJob } from "@swarmkit/spec";
import { inForce } from "@swarmkit/spec/in-force";
import {
  addNetworks,
  networksOf,
  repeatChanges,
  withoutExposure,
} from "@swarmkit/spec/merge-specs";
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
import { removeRecord } from "../records/records.ts";
import { applyHold, findBaseSettings, findHold, findHoldAfterHook } from "../releases/holds.ts";
import { findGatewayNetwork } from "../routes/gateway.ts";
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
  const isSameHook = before !== undefined && sharesHook(tx, before, service, old);
  const keepsHold = old?.stage === "hook" ? isSameHook : isSame;
  const hold = keepsHold ? old : findFirstHold(service, isSameHook, now);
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

function findFirstHold(service: Service, hasHookRun: boolean, now: Millis): HoldRecord | undefined {
  const { previousSpec, spec } = service;
  // Deploying the proven version again is a rollback.
  if (previousSpec !== undefined && isSameVersion(previousSpec.task, spec.task)) return undefined;
  if (hasHookRun || !hasPreDeployHook(spec)) return findHoldAfterHook(service, now);
  return { ...newHold, stage: "hook", since: now };
}

/**
 * Whether one run of the hook serves both specs. A stack hands over routes and fixed addresses after its hooks, and both
 * change the task spec: the gateway's network comes with the first route, and goes with the last.
 */
function sharesHook(
  tx: WriteTransaction,
  before: Service,
  after: Service,
  hold: HoldRecord | undefined,
): boolean {
  const gatewayId = findGatewayNetwork(tx)?.id;
  const versionOf = ({ spec }: Service): TaskSpec => ({
    ...spec.task,
    networks: spec.task.networks
      .filter(({ target }) => target !== gatewayId)
      .map((network) => (hold?.isStaged ? { ...network, addresses: [] } : network)),
  });
  return hookOf(before) === hookOf(after) && isSameVersion(versionOf(before), versionOf(after));
}

function hookOf({ spec }: Service): string {
  return readPolicy(preDeployPolicy, spec);
}
