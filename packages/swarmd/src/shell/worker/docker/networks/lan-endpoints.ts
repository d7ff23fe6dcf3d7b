// Finds the LAN addresses of standalone containers. Unlike overlay addresses, they keep working after the swarm has released them.

import { otherMarkers } from "@swarmkit/spec/labels";
import type { ContainerInfo } from "dockerode";
import { taskLabels } from "../container-config.ts";
import { isRunning } from "../container-state.ts";
import type { Engine } from "../engine.ts";

interface LanEndpoint {
  readonly containerId: string;
  readonly networkId: string;
  readonly nodeId: string;
  readonly taskId: string;
}

export async function findLanEndpoints(
  engine: Engine,
  containers: readonly ContainerInfo[],
): Promise<readonly LanEndpoint[]> {
  const found: LanEndpoint[] = [];
  for (const { Id: containerId } of containers.filter(isCandidate)) {
    // The engine's list omits the driver options.
    const info = await engine.findContainer(containerId);
    for (const endpoint of Object.values(info?.NetworkSettings.Networks ?? {})) {
      const { DriverOpts } = endpoint as { DriverOpts?: Record<string, string> | null };
      const [nodeId, taskId] = DriverOpts?.[otherMarkers.attachment]?.split("/") ?? [];
      if (nodeId && taskId)
        found.push({ containerId, networkId: endpoint.NetworkID, nodeId, taskId });
    }
  }
  return found;
}

function isCandidate({ Labels, NetworkSettings, State }: ContainerInfo): boolean {
  if (taskLabels.mark in Labels || !isRunning(State)) return false;
  return Object.values(NetworkSettings?.Networks ?? {}).some(
    ({ IPAMConfig }) => IPAMConfig?.IPv4Address,
  );
}
