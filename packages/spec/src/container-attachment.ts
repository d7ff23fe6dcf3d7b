// The tasks that connect containers of the Docker API to swarm networks. Unlike the attachment that an engine requests
// when a container starts, such a task lasts as long as the container exists.
import type { Task } from "@swarmkit/proto/types";
import { taskMarkers } from "./labels.ts";

/** A label on the task. */
export const containerAttachmentLabel: string = taskMarkers.containerAttachment;

export function isContainerAttachment({ annotations, spec }: Task): boolean {
  return (
    spec.attachment !== undefined && Object.hasOwn(annotations.labels, containerAttachmentLabel)
  );
}

export function attachedContainerId({ spec }: Task): string {
  return spec.attachment?.containerId ?? "";
}

export function attachedNetworkId({ spec }: Task): string {
  return spec.networks[0]?.target ?? "";
}

/** Returns the container's DNS names on the network, which it has only while it is running. */
export function attachedNames({ spec }: Task): readonly string[] {
  return spec.networks[0]?.aliases ?? [];
}
