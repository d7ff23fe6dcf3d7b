// Restores the overlay endpoints of running containers whose network interfaces were deleted.
import type { LostEndpoints } from "../../network/networked-engine.ts";
import { taskLabels } from "../container-config.ts";
import type { Engine } from "../engine.ts";

type ReconnectingEngine = Pick<
  Engine,
  "connectNetwork" | "disconnectNetwork" | "findContainer" | "listContainers" | "listNetworksOf"
>;

/** Reconnects the affected containers with their previous addresses, and returns those addresses. */
export async function reconnect(
  engine: ReconnectingEngine,
  { addresses, driver, isLost }: LostEndpoints,
): Promise<readonly string[]> {
  const given: string[] = [];
  const ours = new Set((await engine.listNetworksOf(driver)).map(({ Id }) => Id));
  const containers = await engine.listContainers([taskLabels.mark]);
  for (const { Id } of containers.filter(({ State }) => State === "running")) {
    const info = await engine.findContainer(Id);
    for (const endpoint of Object.values(info?.NetworkSettings.Networks ?? {})) {
      const { Aliases, GlobalIPv6Address: IPv6Address, IPAddress, NetworkID } = endpoint;
      if (!(ours.has(NetworkID) && addresses.includes(IPAddress))) continue;
      // Check again, because the container may have been about to start when its interface was found missing.
      if (!(await isLost(IPAddress))) continue;
      await engine.disconnectNetwork(NetworkID, Id);
      const IPAMConfig = { IPv4Address: IPAddress, ...(IPv6Address && { IPv6Address }) };
      const EndpointConfig = { Aliases, IPAMConfig };
      await engine.connectNetwork(NetworkID, { Container: Id, EndpointConfig });
      given.push(IPAddress);
    }
  }
  return given;
}
