import type { Service, ServiceSpec } from "@swarmkit/proto/types";
import { isUpdatePaused } from "@swarmkit/spec";
import { usageError } from "../../base/errors.ts";

export interface Resizing {
  readonly service: Service;
  readonly replicas: number;
}

/** Sending the same spec again would resume a paused update. */
export function isChange({ service, replicas }: Resizing): boolean {
  return !isUpdatePaused(service) || service.spec.replicated?.replicas !== replicas;
}

/** Throws for a global service. For a job, the count is the total number of completions. */
export function resize(spec: ServiceSpec, replicas: number): ServiceSpec {
  const { replicated, replicatedJob } = spec;
  if (replicated !== undefined) return { ...spec, replicated: { ...replicated, replicas } };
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
