// Maintains a service's previous spec so that a rollback returns to a version that worked. SwarmKit always keeps the
// spec from before the last change. After two failed updates, or a failed update followed by scaling, its rollback
// therefore moves from one broken version to another.

import type { Service, ServiceSpec, Version } from "@swarmkit/proto/types";
import { isStopped, isUpdatePaused, isUpdateUnderWay, toStarted } from "@swarmkit/spec";
import { findManualScaling, withLiveReplicas } from "@swarmkit/spec/autoscale";
import { affinityPolicy, zoneMaxPolicy } from "@swarmkit/spec/placement";
import type { CredentialReach } from "@swarmkit/spec/pods";
import { hasCanaries, hasProvedItself, isUpdateHeld } from "@swarmkit/spec/releases";
import { dependenciesLabel, stackLabel } from "@swarmkit/spec/stack";
import { isEqual } from "../lib/equal.ts";
import { type Refusal, refuse } from "../lib/outcome.ts";
import { type Millis, toTimestamp } from "../lib/time.ts";
import { findRollbackSpec } from "../releases/holds.ts";
import type { ReadView } from "../store/types.ts";

type Versions = Pick<Service, "previousSpec" | "previousSpecVersion">;

const placementLabels = [affinityPolicy.label, zoneMaxPolicy.label, dependenciesLabel];

interface Moment {
  readonly view: ReadView;
  readonly now: Millis;
}

/** The spec version is the service version that the client read, not the version that this write produces. */
export function replaceSpec(
  service: Service,
  next: { readonly spec: ServiceSpec; readonly specVersion: Version },
  moment: Moment,
): Service {
  // Scaling or labeling during an incident must not resume a paused update and start more tasks of the failing version.
  const staysPaused = isUpdatePaused(service) && isUnrelatedChange(service.spec, next.spec);
  const updateStatus = staysPaused ? service.updateStatus : undefined;
  const wanted = isStopped(next.spec) ? next.spec : toStarted(next.spec);
  const spec = withLiveReplicas(wanted, service.spec);
  if (isStopOrStart(service.spec, spec)) {
    // The rollback target stays. Without tasks, only the update status shows that the version has worked. A client that
    // waits for a start would take it for the outcome of that start.
    const keepsStatus = isStopped(spec) || isUpdatePaused(service);
    return { ...service, ...next, spec, ...(!keepsStatus && { updateStatus: undefined }) };
  }
  // Two specs of one transaction have the same version, which must identify only the second.
  const isRepeated = service.specVersion?.index === next.specVersion.index;
  const replaced = isRepeated ? { ...service, specVersion: undefined } : service;
  return { ...service, ...next, spec, ...versionsToKeep(replaced, moment), updateStatus };
}

/**
 * Rejects an update that only scales an autoscaled service. A stack's services are exempt, because `docker stack deploy`
 * sends the same request for an unchanged file. A stale request is left to fail as out of sequence, so that it is retried.
 */
export function checkManualScaling(
  service: Service,
  spec: ServiceSpec,
  version: Version,
): Refusal | undefined {
  const problem = findManualScaling(spec, service.spec);
  if (problem === undefined || stackLabel in spec.annotations.labels) return undefined;
  const isManual = version.index === service.meta.version.index && isScaled(service.spec, spec);
  return isManual ? refuse("invalid-argument", problem) : undefined;
}

/** An update without tasks would count as successful, and a start would then release its version to every replica. */
export function checkStop(service: Service, spec: ServiceSpec): Refusal | undefined {
  if (!isStopped(spec) || isStopped(service.spec)) return undefined;
  if (!isUpdateUnderWay(service) && !isUpdateHeld(service)) return undefined;
  const { name } = spec.annotations;
  const finish = hasCanaries(service)
    ? `run 'swarmctl service promote ${name}'`
    : "finish the update";
  return refuse(
    "failed-precondition",
    `service ${name} cannot be stopped during its update; first ${finish}, or run 'swarmctl service rollback ${name}'`,
  );
}

function isStopOrStart(old: ServiceSpec, next: ServiceSpec): boolean {
  return isStopped(old) !== isStopped(next) && isEqual(toStarted(old), toStarted(next));
}

/**
 * If the current spec is known to work, it becomes the previous spec, so that a second rollback restores it. Otherwise
 * it is discarded. The update status tells the updater that this is a rollback.
 */
export function rollBack(service: Service, moment: Moment, reach: CredentialReach): Service {
  return {
    ...service,
    spec: findRollbackSpec(moment.view, service, reach) ?? service.spec,
    specVersion: service.previousSpecVersion,
    ...versionsToKeep(service, moment),
    updateStatus: {
      state: "ROLLBACK_STARTED",
      message: "manually requested rollback",
      startedAt: toTimestamp(moment.now),
    },
  };
}

/** Returns the rollback target to record when the current spec is replaced. */
function versionsToKeep(service: Service, { view, now }: Moment): Versions {
  const { spec, specVersion, previousSpec, previousSpecVersion } = service;
  return hasProvedItself(view, service, now)
    ? { previousSpec: toStarted(spec), previousSpecVersion: specVersion }
    : { previousSpec, previousSpecVersion };
}

/** Whether the specs differ, but in nothing that could let a failed task start. */
function isUnrelatedChange(old: ServiceSpec, next: ServiceSpec): boolean {
  const essenceOf = (spec: ServiceSpec): object => ({
    ...spec,
    replicated: undefined,
    annotations: placementLabels.map((label) => spec.annotations.labels[label]),
  });
  const hasChanged =
    !isEqual(old.replicated, next.replicated) || !isEqual(old.annotations, next.annotations);
  return hasChanged && isEqual(essenceOf(old), essenceOf(next));
}

/** Whether the two specs differ only in their replica count. */
function isScaled(old: ServiceSpec, next: ServiceSpec): boolean {
  return (
    !isEqual(old.replicated, next.replicated) &&
    isEqual({ ...old, replicated: undefined }, { ...next, replicated: undefined })
  );
}
