// Evaluates one service, and writes its replica count and its record in one transaction.

import type { Service, ServiceSpec } from "@swarmkit/proto/types";
import { isUpdatePaused, isUpdateUnderWay, replicasOf } from "@swarmkit/spec";
import {
  type Autoscale,
  autoscaleOf,
  autoscaleRecords,
  clampReplicas,
  findAutoscaleProblem,
  newAutoscaleRecord,
} from "@swarmkit/spec/autoscale";
import { inForce } from "@swarmkit/spec/in-force";
import { assert } from "../lib/assert.ts";
import type { Millis } from "../lib/time.ts";
import { findRecord, putRecord } from "../records/records.ts";
import { applyHold, findBaseSettings, findHold } from "../releases/holds.ts";
import type { ReadView, WriteTransaction } from "../store/types.ts";
import { observe, type Usage } from "./observe.ts";
import { activeStatus, type Recommendation, recommend, type Situation } from "./recommend.ts";
import type { Stabilizer } from "./stabilizer.ts";
import { type StallDetector, startupMsMax } from "./stall-detector.ts";

/** What the leader remembers about a service between evaluations. */
export interface Trackers {
  readonly stabilizer: Stabilizer;
  readonly stallDetector: StallDetector;
}

interface Input extends Trackers {
  readonly usage: Usage;
  readonly now: Millis;
}

export function evaluate(tx: WriteTransaction, serviceId: string, input: Input): void {
  const stored = tx.get("service", serviceId);
  const service = stored && inForce(tx, stored);
  const autoscale = service && autoscaleOf(service.spec);
  if (stored === undefined || service === undefined || autoscale === undefined) return;
  const { reason, replicas: to, status } = decide(tx, service, autoscale, input);
  const from = replicasOf(service);
  putRecord(tx, autoscaleRecords, serviceId, {
    ...(findRecord(tx, autoscaleRecords, serviceId) ?? newAutoscaleRecord),
    ...status,
    ...(to !== from && { scaledAt: Math.floor(input.now), from, to, reason }),
    serviceName: service.spec.annotations.name,
  });
  if (to !== from) scale(tx, stored, to, input.now);
}

/** The spec version, the previous spec and the update status stay, so a step is no update and no rollback target. */
function scale(tx: WriteTransaction, service: Service, replicas: number, now: Millis): void {
  const [hold, base] = [findHold(tx, service), findBaseSettings(tx, service)];
  const scaled = (spec: ServiceSpec): ServiceSpec => ({ ...spec, replicated: { replicas } });
  if (hold !== undefined && base !== undefined) applyHold(tx, service, hold, now, scaled(base));
  // A held version may have a fixed count.
  const spec = autoscaleOf(service.spec) === undefined ? service.spec : scaled(service.spec);
  assert(tx.update("service", { ...service, spec }).ok, "a stale service was scaled");
}

function decide(
  view: ReadView,
  service: Service,
  autoscale: Autoscale,
  { now, stabilizer, stallDetector, usage }: Input,
): Recommendation {
  // A leader without autoscaling accepts any count and any combination of settings.
  const replicas = clampReplicas(autoscale, replicasOf(service));
  if (replicas !== replicasOf(service)) {
    const reason = `the count was outside min=${autoscale.min},max=${autoscale.max}`;
    return { replicas, reason, status: activeStatus };
  }
  const problem = findAutoscaleProblem(service.spec, undefined);
  if (problem !== undefined)
    return { replicas, reason: "", status: { state: "limited", message: problem } };

  const observation = observe(view, service, usage, now - autoscale.warmupMs);
  // A reported problem lasts until there are metrics, also across a leader change.
  const isReported = findRecord(view, autoscaleRecords, service.id)?.state === "no-metrics";
  const stall = stallDetector.check(
    observation,
    isReported ? 0 : startupMsMax + autoscale.warmupMs,
    now,
  );
  const wanted = recommend({
    ...observation,
    ...(stall !== undefined && { missing: [stall] }),
    autoscale,
    replicas,
    update: classifyUpdate(view, service),
  });
  const stable = stabilizer.stabilize(replicas, wanted.replicas, autoscale.stabilizationMs, now);
  if (stable === wanted.replicas) return wanted;
  const message = "scaling down once usage has stayed low for the stabilization window";
  return { ...wanted, replicas: stable, status: { state: "waiting", message } };
}

function classifyUpdate(view: ReadView, service: Service): Situation["update"] {
  if (isUpdateUnderWay(service) || findHold(view, service) !== undefined) return "unfinished";
  return isUpdatePaused(service) ? "failed" : "none";
}
