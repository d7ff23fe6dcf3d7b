// Validates the cron policies against the rest of a service's spec.

import type { ServiceSpec } from "@swarmkit/proto/types";
import { referenceMs } from "../cron/expression.ts";
import {
  cronPolicies,
  cronPolicy,
  cronTasksPolicy,
  cronZonePolicy,
  findNextRun,
  isCronJob,
} from "./cron-policies.ts";
import { isPolicySet, namePolicy, type Policy } from "./policy.ts";
import { canaryPolicy, preDeployPolicy } from "./release-policies.ts";
import { routesPolicy } from "./service-policies.ts";

/** `added` are the policies that the request sets. `before` is undefined for a new service. */
export function findCronProblem(
  spec: ServiceSpec,
  before: ServiceSpec | undefined,
  added: readonly Policy[],
): string | undefined {
  if (!isCronJob(spec)) {
    const orphan = added.find((policy) => cronPolicies.includes(policy));
    return orphan && `${namePolicy(orphan)} has no effect without a schedule: add --cron`;
  }
  const isNew = added.includes(cronPolicy);
  if ((isNew || added.includes(cronZonePolicy)) && findNextRun(spec, referenceMs) === undefined) {
    return "the schedule never matches in its time zone: check the expression, and avoid the hour that daylight saving time skips";
  }
  const replicas = spec.replicated?.replicas ?? 0;
  if (replicas > 0 && (isNew || replicas !== before?.replicated?.replicas)) {
    return `a cron job must have 0 replicas: use --replicas 0, or "replicas: 0" under deploy in a Compose file, and set the number of tasks in each run with ${namePolicy(cronTasksPolicy)}`;
  }
  const ports = spec.endpoint?.ports.length ?? 0;
  if (ports > (isNew ? 0 : (before?.endpoint?.ports.length ?? 0))) {
    return "a cron job cannot publish ports";
  }
  const misplaced = [canaryPolicy, preDeployPolicy, routesPolicy].find((policy) =>
    isNew ? isPolicySet(policy, spec) : added.includes(policy),
  );
  return misplaced && `${namePolicy(misplaced)} does not apply to a cron job: remove it`;
}
