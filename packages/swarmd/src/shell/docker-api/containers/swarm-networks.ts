// Each engine has its own instance of a swarm network, with the same name and a different ID.
import type { Network } from "@swarmkit/proto/types";
import { toClientEndpoint } from "../../../core/docker-api/endpoint-config.ts";
import { noneNetwork } from "../swarm/built-in-networks.ts";
import type { SwarmClient } from "../swarm/swarm-client.ts";
import type { NetworkSettings } from "./inspected-container.ts";

export type NetworksByName = ReadonlyMap<string, Network>;

/** Returns the networks that these containers are connected to, including the built-in ones. */
export async function findNetworksOf(
  swarm: SwarmClient,
  containers: readonly { readonly NetworkSettings?: NetworkSettings }[],
): Promise<NetworksByName> {
  const all = containers.flatMap(({ NetworkSettings }) =>
    Object.keys(NetworkSettings?.Networks ?? {}),
  );
  const names = [...new Set(all)];
  if (names.length === 0) return new Map();
  const { networks } = await swarm.call("ListNetworks", { filters: { names } });
  return new Map(
    [...networks, noneNetwork].map((network) => [network.spec.annotations.name, network]),
  );
}

/** Compose recreates a container unless its network IDs are those that `network inspect` shows. */
export function withSwarmNetworks<Container extends { readonly NetworkSettings?: NetworkSettings }>(
  container: Container,
  networks: NetworksByName,
): Container {
  const endpoints = Object.entries(container.NetworkSettings?.Networks ?? {});
  if (!endpoints.some(([name]) => networks.has(name))) return container;
  const shown = endpoints.map(([name, endpoint]) => {
    const network = networks.get(name);
    return [name, network === undefined ? endpoint : toClientEndpoint(endpoint, network.id)];
  });
  const NetworkSettings = { ...container.NetworkSettings, Networks: Object.fromEntries(shown) };
  return { ...container, NetworkSettings };
}
