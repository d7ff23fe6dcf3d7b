import type { ServiceSpec, UpdateConfig } from "@swarmkit/proto/types";
import { replicasMax } from "../replicas.ts";
import { isJob, modeOf } from "../service-mode.ts";
import { checkNotNegative } from "./durations.ts";
import { checkEndpointSpec } from "./endpoint-spec.ts";
import { checkName } from "./names.ts";
import { refuse, type SpecRefusal } from "./refusal.ts";
import { checkTaskSpec } from "./task-spec.ts";

/** Validates a service spec in isolation, with SwarmKit's rules in SwarmKit's order. */
export function checkServiceSpec(spec: ServiceSpec): SpecRefusal | undefined {
  return (
    checkName(spec.annotations) ??
    checkTaskSpec(spec.task) ??
    checkMode(spec) ??
    checkUpdate(spec) ??
    checkEndpointSpec(spec.endpoint)
  );
}

function checkMode(spec: ServiceSpec): SpecRefusal | undefined {
  if (modeOf(spec) === undefined) return refuse("Unrecognized service mode");
  const { replicated, replicatedJob: job } = spec;
  return (
    checkCount(replicated?.replicas, "Number of replicas") ??
    checkCount(job?.maxConcurrent, "Maximum concurrent jobs") ??
    checkCount(job?.totalCompletions, "Total completed jobs")
  );
}

function checkCount(count: number | undefined, name: string): SpecRefusal | undefined {
  if (count === undefined) return undefined;
  if (count < 0) return refuse(`${name} must be non-negative`);
  if (count <= replicasMax) return undefined;
  return refuse(
    `${name} must be at most ${replicasMax}, not ${count}: reduce the number, or split the service`,
  );
}

function checkUpdate(spec: ServiceSpec): SpecRefusal | undefined {
  if (!isJob(spec)) return checkUpdateConfig(spec.update);
  if (spec.update === undefined) return undefined;
  return refuse("Jobs may not have an update config");
}

/** As in SwarmKit, the rollback config is not validated, so existing services with an invalid one stay updatable. */
function checkUpdateConfig(config: UpdateConfig | undefined): SpecRefusal | undefined {
  if (config === undefined) return undefined;
  const negative =
    checkNotNegative(config.delay, "TaskSpec: update-delay") ??
    checkNotNegative(config.monitor, "TaskSpec: update-monitor");
  if (negative !== undefined) return negative;
  if (config.maxFailureRatio >= 0 && config.maxFailureRatio <= 1) return undefined;
  return refuse("TaskSpec: update-maxfailureratio cannot be less than 0 or bigger than 1");
}
