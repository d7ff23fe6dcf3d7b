// A stopped service has no tasks and starts no runs. It is stored with 0 replicas, which every manager and client
// understands, and with a label that has the count to return to. Any spec without that label starts the service.

import type { ServiceSpec } from "@swarmkit/proto/types";
import { readLabel, serviceMarkers } from "./labels.ts";
import { isJob } from "./service-mode.ts";

const label = serviceMarkers.stopped;

/** Scaling up starts a service too, even if the client leaves the label in place. */
export function isStopped(spec: ServiceSpec): boolean {
  const isMarked = readLabel(spec.annotations.labels, label) !== undefined;
  return isMarked && !isJob(spec) && !spec.replicated?.replicas;
}

/** `spec` must not be a job's, which would run again. */
export function toStopped(spec: ServiceSpec): ServiceSpec {
  if (isStopped(spec)) return spec;
  const labels = { ...spec.annotations.labels, [label]: String(spec.replicated?.replicas ?? 0) };
  return {
    ...spec,
    annotations: { ...spec.annotations, labels },
    ...(spec.replicated && { replicated: { replicas: 0 } }),
  };
}

/** Reverses `toStopped`. Histories keep this form, so that no rollback stops a service. */
export function toStarted(spec: ServiceSpec): ServiceSpec {
  const { [label]: count, ...labels } = spec.annotations.labels;
  if (count === undefined) return spec;
  // Users can edit labels.
  const replicas = spec.replicated?.replicas || (/^\d{1,6}$/.test(count) ? Number(count) : 1);
  return {
    ...spec,
    annotations: { ...spec.annotations, labels },
    ...(spec.replicated && { replicated: { replicas } }),
  };
}
