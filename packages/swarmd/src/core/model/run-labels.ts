// Labels for services created by `docker run`. Such a service has one task and is presented to clients as a container.
import type { ServiceSpec } from "@swarmkit/proto/types";
import { serviceMarkers } from "@swarmkit/spec/labels";

/** Set on both the service and its container. The value is the container name. */
export const runLabel: string = serviceMarkers.run;
/** Set on a service created by `docker run --rm`, which is removed when its container exits. */
export const autoRemoveLabel: string = serviceMarkers.runOnce;

/** Returns the container name, or undefined if the object was not created by `docker run`. */
export function runNameOf(labels: Readonly<Record<string, string>>): string | undefined {
  return Object.hasOwn(labels, runLabel) ? labels[runLabel] : undefined;
}

export function isRun({ annotations }: ServiceSpec): boolean {
  return runNameOf(annotations.labels) !== undefined;
}

/** Whether the service should be removed once its task has finished. */
export function goesWithItsTask({ annotations, task }: ServiceSpec): boolean {
  const isOnce = Object.hasOwn(annotations.labels, autoRemoveLabel);
  return isOnce && task.restart?.condition === "NONE";
}
