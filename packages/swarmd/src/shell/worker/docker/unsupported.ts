import type { ContainerSpec, Task } from "@swarmkit/proto/types";
import { findHostNameFault, lacksCommand } from "@swarmkit/spec";
import { lacksRoutingMesh } from "../executor/host-ports.ts";
import { hasUnknownSettings, unknownSettings } from "../executor/unknown-settings.ts";
import { type AttachedNetwork, attachedNetworks } from "./networks/networks.ts";

interface NodeFeatures {
  readonly hasOverlays: boolean;
  /** Whether the engine can mount a subdirectory of a volume. */
  readonly hasSubpaths: boolean;
}

export function usesSubpath({ spec }: Task): boolean {
  const mounts = spec.container?.mounts ?? [];
  return mounts.some(({ volumeOptions }) => (volumeOptions?.subpath ?? "") !== "");
}

/**
 * Returns the reason why this executor cannot run a task as specified, or undefined. Unsupported settings are rejected
 * rather than ignored, because a task would run incorrectly without its secret or network.
 */
export function findUnsupported(
  task: Task,
  { hasOverlays = false, hasSubpaths = false }: Partial<NodeFeatures> = {},
): string | undefined {
  const { container, attachment, generic } = task.spec;
  if (attachment !== undefined) return "attaching containers to networks is not supported";
  if (generic !== undefined) {
    return `the docker executor runs containers, not tasks of kind "${generic.kind}"`;
  }
  if (container === undefined) return "the task does not specify what to run";
  if (container.image === "") return "the task has no image: specify one with --image";
  // Older engines would silently mount the whole volume.
  if (usesSubpath(task) && !hasSubpaths) {
    return "volume-subpath requires Docker Engine 26 or later: upgrade this node's engine, or run the service on another node";
  }
  const network = attachedNetworks(task).find(({ isOverlay }) => isOverlay && !hasOverlays);
  return findUnsupportedSetting(container) ?? (network && refuseNetwork(network));
}

function findUnsupportedSetting(container: ContainerSpec): string | undefined {
  const { mounts, privileges, isolation, healthcheck } = container;
  // Managers cannot validate the result of a template.
  const hostNameFault = findHostNameFault(container.hostname);
  if (hostNameFault !== undefined) return `${hostNameFault}; shorten --hostname`;
  // Cluster volumes that were assigned to the task have already been converted to bind mounts.
  if (mounts.some(({ type }) => type === "CLUSTER")) {
    return "the manager did not assign a cluster volume to the task: use a volume or bind mount";
  }
  if (privileges?.credentialSpec !== undefined) {
    return "credential specs require Windows, which is not supported";
  }
  if (healthcheck !== undefined && lacksCommand(healthcheck)) {
    return `the health check has no command after ${healthcheck.test[0]}`;
  }
  if (isolation !== "ISOLATION_DEFAULT") {
    return "isolation modes require Windows, which is not supported: remove --isolation";
  }
  return hasUnknownSettings(container) ? unknownSettings : undefined;
}

function refuseNetwork({ name, attachment }: AttachedNetwork): string {
  if (attachment.network?.spec.ingress) return lacksRoutingMesh;
  return (
    `network ${name} is an overlay network, which this node does not support ('swarmctl node inspect' shows why): ` +
    "use --network host or ports with mode=host, or run the service on another node"
  );
}
