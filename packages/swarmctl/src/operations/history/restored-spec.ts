// Turns a spec from a history into the spec that brings it back.
import type { Service, ServiceSpec, TaskSpec } from "@swarmkit/proto/types";
import { parseImageName } from "@swarmkit/spec";
import { keepCredentials } from "@swarmkit/spec/pods";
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
  return { ...target, task: equivalent?.task ?? withCredentials(target.task, spec.task) };
}

/** A history keeps no credentials. The current ones are reused, but never sent to another registry. */
function withCredentials(task: TaskSpec, current: TaskSpec): TaskSpec {
  const registryOf = (image: string): string | undefined => parseImageName(image)?.registry;
  return keepCredentials(task, current, (image, old) => registryOf(image) === registryOf(old));
}
