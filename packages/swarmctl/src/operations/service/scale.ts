import type { Service, ServiceSpec } from "@swarmkit/proto/types";
import { isUpdatePaused } from "@swarmkit/spec";
import { findManualScaling } from "@swarmkit/spec/autoscale";
import { usageError } from "../../base/errors.ts";
import { RpcError } from "../../client/rpc-error.ts";

export interface Resizing {
  readonly service: Service;
  readonly replicas: number;
}

/** Sending the same spec again would resume a paused update. */
export function isChange({ service, replicas }: Resizing): boolean {
  return !isUpdatePaused(service) || service.spec.replicated?.replicas !== replicas;
}

/** Throws for a global or autoscaled service. For a job, the count is the total number of completions. */
export function resize(spec: ServiceSpec, replicas: number): ServiceSpec {
  const { replicated, replicatedJob } = spec;
  if (replicated !== undefined) {
    const resized = { ...spec, replicated: { ...replicated, replicas } };
    const problem = findManualScaling(resized, spec);
    if (problem !== undefined) throw new RpcError("INVALID_ARGUMENT", problem);
    return resized;
  }
  if (replicatedJob !== undefined) {
    return { ...spec, replicatedJob: { ...replicatedJob, totalCompletions: replicas } };
  }
  const what = `cannot scale service ${spec.annotations.name}`;
  throw usageError(
    what,
    "a global service runs one task per node",
    "scale only replicated services",
  );
}
