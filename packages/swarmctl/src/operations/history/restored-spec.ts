// Turns a spec from a history into the spec that brings it back.
import type { Service, ServiceSpec } from "@swarmkit/proto/types";
import { withCurrentCredentials } from "@swarmkit/spec/pods";
import { isUpdateHeld } from "@swarmkit/spec/releases";
import { findChanges } from "../diff/find-changes.ts";

/** Tasks that already run the restored version must not be replaced because of a counter or a default. */
export function toRestoredSpec(service: Service, target: ServiceSpec): ServiceSpec {
  const { previousSpec, spec } = service;
  const isEquivalent = ({ task }: ServiceSpec): boolean => {
    const candidate = { ...target, task: { ...task, forceUpdate: target.task.forceUpdate } };
    return (
      !findChanges(candidate, target).replacesTasks &&
      task.networks.length === target.task.networks.length
    );
  };
  // A forced restart can be held too, and the tasks then still have the previous spec.
  const candidates = isUpdateHeld(service) ? [previousSpec, spec] : [spec, previousSpec];
  const equivalent = candidates.find((one) => one !== undefined && isEquivalent(one));
  return withCurrentCredentials({ ...target, task: (equivalent ?? target).task }, [spec]);
}
