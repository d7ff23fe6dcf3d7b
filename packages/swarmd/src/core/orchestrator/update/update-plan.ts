import type { Service, Task, UpdateConfigFailureAction } from "@swarmkit/proto/types";
import { defaultUpdateConfig, fromDuration } from "@swarmkit/spec";
import { isClusterMember, keepsIdentity } from "@swarmkit/spec/clusters";
import { hasSoleWriter } from "@swarmkit/spec/data-model";
import { takenOverBy } from "@swarmkit/spec/kept-mounts";
import { hasStarted } from "@swarmkit/spec/local-data";
import { isPolicySet, maxUnavailablePolicy, stopAfterPolicy } from "@swarmkit/spec/policies";
import { findCluster } from "@swarmkit/spec/swarm-state";
import { wireTexts } from "@swarmkit/spec/text";
import {
  findFailureAction,
  findOrder,
  hasClients,
  hasSafeUpdates,
} from "@swarmkit/spec/update-rules";
import type { Millis } from "../../lib/time.ts";
import { hasLeases } from "../../local-data/slot-leases.ts";
import { fixedAttachmentsOf } from "../../model/networks/fixed-addresses.ts";
import type { ReadView } from "../../store/types.ts";

/** If the delay is at least the monitor period, monitoring lasts for the delay plus this margin, as in SwarmKit. */
const monitorMarginMs = 1_000;

/** The effective settings of one update or rollback. */
export interface UpdatePlan {
  readonly isRollback: boolean;
  /** The number of slots updated concurrently. At least 1. */
  readonly parallelism: number;
  /** The delay after updating one slot before the next one starts. */
  readonly delayMs: Millis;
  /** As configured. `stopsFirst` gives the effective order. */
  readonly order: ReturnType<typeof findOrder>;
  readonly failureAction: UpdateConfigFailureAction;
  /** A task that terminates within this time after starting counts as an update failure. */
  readonly monitorMs: Millis;
  /** Whether a crash after that time counts too, until the update is complete. */
  readonly countsLateCrashes: boolean;
  /** How long a new task without a health check must stay up to prove its version. Undefined without safe updates. */
  readonly proofMs: Millis | undefined;
  /** The ratio of failures to updated slots above which the failure action is taken, from 0 to 1. */
  readonly maxFailureRatio: number;
  /** Whether the update obeys the availability budget. Docker's updates know only their parallelism. */
  readonly hasBudget: boolean;
}

/**
 * Returns the settings for the service's update, or for its rollback if one is in progress. Defaults apply if the
 * service has no configuration. A parallelism of 0 replaces all slots at once.
 */
export function planUpdate(view: ReadView, service: Service): UpdatePlan {
  const cluster = findCluster(view)?.spec;
  const isRollback = service.updateStatus?.state === "ROLLBACK_STARTED";
  const config = (isRollback ? service.spec.rollback : service.spec.update) ?? defaultUpdateConfig;
  const delayMs = fromDuration(config.delay);
  const monitor = config.monitor ?? defaultUpdateConfig.monitor;
  const monitorMs = monitor === undefined ? 0 : fromDuration(monitor);
  const isSafe = hasSafeUpdates(service.spec, cluster);
  return {
    isRollback,
    parallelism: config.parallelism === 0 ? Number.POSITIVE_INFINITY : config.parallelism,
    delayMs,
    order: findOrder(service, cluster, isRollback, () => hasClients(view, service)),
    failureAction: isRollback ? config.failureAction : findFailureAction(service, cluster),
    proofMs: isSafe ? monitorMs : undefined,
    monitorMs: delayMs >= monitorMs ? delayMs + monitorMarginMs : monitorMs,
    countsLateCrashes: isSafe && !isRollback && service.spec.update?.monitor === undefined,
    maxFailureRatio: config.maxFailureRatio,
    hasBudget:
      service.spec.replicated !== undefined &&
      (isSafe ||
        isClusterMember(service) ||
        maxUnavailablePolicy.label in service.spec.annotations.labels),
  };
}

/** The old and the new task must not use the same sticky volumes, address, lease or cluster membership at once. */
export function stopsFirst(view: ReadView, service: Service, { order }: UpdatePlan): boolean {
  if (order === "STOP_FIRST" || hasSoleWriter(view, service) || hasFixedAddress(service))
    return true;
  if (isClusterMember(service) || keepsIdentity(view, service.spec)) return true;
  return isPolicySet(stopAfterPolicy, service.spec) || hasLeases(view, service.id);
}

function hasFixedAddress({ spec }: Service): boolean {
  // A list of addresses may have one to spare for the new task.
  return fixedAttachmentsOf(spec).some(
    ({ addresses }) => addresses.length <= (spec.replicated?.replicas ?? 1),
  );
}

/** A pause would leave the replica down, although its node has only refused to put data at risk. */
export function rollsBack(
  view: ReadView,
  action: UpdatePlan["failureAction"],
  taskId: string,
): boolean {
  const failed = view.get("task", taskId);
  if (failed !== undefined && isFirstTakeover(view, failed)) return true;
  const refusals = [wireTexts.displacesFiles, wireTexts.movesDatabase, wireTexts.linkedWriter];
  return action === "ROLLBACK" || refusals.some((it) => it.parse(failed?.status.err ?? ""));
}

/** Once another replica has run on its named volume, a rollback would take that replica's later writes away. */
function isFirstTakeover(view: ReadView, failed: Task): boolean {
  const hasFailed = ({ status }: Task): boolean => !!wireTexts.takeoverFailed.parse(status.err);
  if (!hasFailed(failed)) return false;
  const { serviceId, spec } = failed;
  const sources = (spec.container?.mounts ?? []).filter(takenOverBy).map(({ source }) => source);
  const old = view.get("service", serviceId)?.previousSpec?.task.container?.mounts ?? [];
  const added = sources.filter((it) => !old.some(({ source }) => source === it));
  return !view
    .find("task", { by: "service", serviceId })
    .filter((it) => hasStarted(it) && it.status.state !== "STARTING" && !hasFailed(it))
    .some((it) => it.spec.container?.mounts.some(({ source }) => added.includes(source)));
}
