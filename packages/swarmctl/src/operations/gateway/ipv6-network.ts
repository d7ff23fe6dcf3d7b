// Attaches the proxies to a bridge network with IPv6. The engine then forwards IPv6 clients in the kernel, instead of
// relaying them from an address of its own.
import { getCodec } from "@swarmkit/proto";
import type { NetworkSpec, Node, ServiceSpec } from "@swarmkit/proto/types";
import { gatewayIpv6Name } from "@swarmkit/spec/gateway";
import type { ControlClient } from "../../client/control-client.ts";

/** The first engine that manages IPv6 firewall rules by default. */
const ip6tablesEngine = 27;

export async function hasIpv6(client: ControlClient, { task }: ServiceSpec): Promise<boolean> {
  const id = await findNetworkId(client);
  return task.networks.some(({ target }) => target === id);
}

export async function withIpv6(
  client: ControlClient,
  spec: ServiceSpec,
  isWanted: boolean,
): Promise<ServiceSpec> {
  let target = await findNetworkId(client);
  if (isWanted) target ??= (await client.call("CreateNetwork", { spec: newSpec() })).network?.id;
  if (target === undefined) return spec;
  const others = spec.task.networks.filter((network) => network.target !== target);
  const own = getCodec("NetworkAttachmentConfig").create({ target });
  return { ...spec, task: { ...spec.task, networks: isWanted ? [...others, own] : others } };
}

/** Returns the names of the nodes whose engines need a setting. */
export function findOlderEngines(nodes: readonly Node[]): readonly string[] {
  return nodes.flatMap(({ description }) =>
    Number.parseInt(description?.engine?.engineVersion ?? "", 10) < ip6tablesEngine
      ? (description?.hostname ?? [])
      : [],
  );
}

async function findNetworkId(client: ControlClient): Promise<string | undefined> {
  const { networks } = await client.call("ListNetworks", { filters: { names: [gatewayIpv6Name] } });
  return networks[0]?.id;
}

function newSpec(): NetworkSpec {
  return getCodec("NetworkSpec").create({
    annotations: { name: gatewayIpv6Name },
    driverConfig: { name: "bridge" },
    ipv6Enabled: true,
  });
}
