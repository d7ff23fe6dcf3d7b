// Turns a spec from a history into the spec that brings it back.
import type { Service, ServiceSpec, TaskSpec } from "@swarmkit/proto/types";
import { parseImageName } from "@swarmkit/spec";
import { findPushedDigest, imageRecords } from "@swarmkit/spec/images";
import type { ControlClient } from "../client/control-client.ts";
import { listRecords } from "../client/records.ts";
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
  const equivalent = [spec, previousSpec].find((one) => one !== undefined && isEquivalent(one));
  return { ...target, task: equivalent?.task ?? withCredentials(target.task, spec.task) };
}

/** A history keeps no credentials. The current ones are reused, but never sent to another registry. */
function withCredentials(task: TaskSpec, current: TaskSpec): TaskSpec {
  const registryOf = ({ container }: TaskSpec): string | undefined =>
    parseImageName(container?.image ?? "")?.registry;
  if (task.container === undefined || registryOf(task) !== registryOf(current)) return task;
  return { ...task, container: { ...task.container, pullOptions: current.container?.pullOptions } };
}

/** Returns the pushed images that the swarm no longer has. The managers check everything else that a spec refers to. */
export async function findLostImages(
  client: ControlClient,
  specs: readonly ServiceSpec[],
): Promise<readonly string[]> {
  const images = specs.map(({ task }) => task.container?.image ?? "").filter(findPushedDigest);
  if (images.length === 0) return [];
  const digests = new Set((await listRecords(client, imageRecords)).map(({ key }) => key));
  return [...new Set(images.filter((image) => !digests.has(findPushedDigest(image) ?? "")))];
}
