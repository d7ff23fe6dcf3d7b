import type { ContainerInfo } from "dockerode";
import { taskLabels } from "../container-config.ts";
import type { Engine } from "../engine.ts";

/** The network through which the engine gives external connectivity to containers that have no other gateway. */
const gatewayBridge = "docker_gwbridge";

/**
 * Returns, by task ID, the address at which the host reaches each container: its address on its default gateway's
 * network.
 */
export async function readHostAddresses(
  engine: Pick<Engine, "listContainers" | "findNetwork">,
): Promise<ReadonlyMap<string, string>> {
  const containers = await engine.listContainers([taskLabels.mark]);
  const bridge = await engine.findNetwork(gatewayBridge);
  return new Map(
    containers.flatMap((container) => {
      const taskId = container.Labels[taskLabels.taskId];
      const address =
        ownGateway(container) ?? bridge?.Containers?.[container.Id]?.IPv4Address.split("/")[0];
      return taskId && address ? [[taskId, address] as const] : [];
    }),
  );
}

/** If several networks have a gateway, the first by name provides the default route. */
function ownGateway({ NetworkSettings }: ContainerInfo): string | undefined {
  const [first] = Object.entries(NetworkSettings.Networks)
    .filter(([, { Gateway, IPAddress }]) => Gateway && IPAddress)
    .sort(([left], [right]) => (left < right ? -1 : 1));
  return first?.[1].IPAddress;
}
