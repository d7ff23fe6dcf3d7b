// Checks each change to the replica count of an autoscaled service against the simulated load.
import type { Service } from "../../../packages/proto/gen/types.ts";
import { autoscaleOf, autoscaleRecords } from "../../../packages/spec/src/autoscale/index.ts";
import { isUpdateUnderWay, replicasOf } from "../../../packages/spec/src/index.ts";
import { changedKey } from "../../../packages/swarmd/src/core/records/records.ts";
import type { Commit } from "../../../packages/swarmd/src/core/store/types.ts";
import { Violation } from "../engine/world.ts";
import { demandAt, elastic, hasMetricsAt, loadStepMs } from "../machine/load.ts";

export function checkAutoscaling({ events }: Commit, nowMs: number): void {
  for (const event of events) {
    if (event.table !== "service" || event.kind !== "update") continue;
    const { object, old } = event;
    if (replicasOf(old) === replicasOf(object) || autoscaleOf(object.spec) === undefined) continue;
    const isRecorded = events.some((other) => changedKey(other, autoscaleRecords) === object.id);
    const invariant = isRecorded ? findViolation(old, replicasOf(object), nowMs) : "live count";
    if (invariant === undefined) continue;
    throw new Violation(
      invariant,
      `replicas go from ${replicasOf(old)} to ${replicasOf(object)} at a load of ${demandAt(nowMs)}`,
    );
  }
}

function findViolation(old: Service, to: number, nowMs: number): string | undefined {
  // A decision can commit in the step after the one in which it was made.
  const moments = [nowMs - loadStepMs, nowMs];
  if (to < elastic.min || to > elastic.max) return "autoscale bounds";
  if (!moments.some(hasMetricsAt)) return "hold without metrics";
  if (to > replicasOf(old)) {
    return to > Math.ceil(Math.max(...moments.map(demandAt)) * (1 + elastic.noise))
      ? "no overshoot"
      : undefined;
  }
  if (isUpdateUnderWay(old)) return "no shrinking in an update";
  return to < demandAt(nowMs - loadStepMs) * (1 - elastic.noise) ? "no oscillation" : undefined;
}
