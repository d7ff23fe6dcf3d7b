// Lists a swarm's containers and VIPs and assigns them symbolic names. The symbols are the same in both swarms, whereas
// IDs, addresses and slot assignments differ.
import { callEngine } from "../../../scripts/lib/engine/engine-api.ts";
import type { ContainerHosts } from "../../../scripts/lib/hosts/container-hosts.ts";
import type { ControlCaller } from "../../../scripts/lib/swarm/control-caller.ts";
import type { Response } from "./clients.ts";
import { type Host, hostNames, upstreams } from "./workloads.ts";

export interface Container {
  /** `WORKLOAD@HOST` */
  readonly symbol: string;
  readonly workload: string;
  readonly host: Host;
  readonly id: string;
  readonly name: string;
  readonly hostname: string;
  readonly health: string | undefined;
  /** IP addresses by network name. */
  readonly addresses: ReadonlyMap<string, string>;
}

export interface Inventory {
  /** The running containers. */
  readonly containers: readonly Container[];
  /** VIPs by service name, then by network name. */
  readonly virtualIps: ReadonlyMap<string, ReadonlyMap<string, string>>;
}

/** The fields of `docker inspect` that are used here. */
interface Inspected {
  readonly Id: string;
  readonly Name: string;
  readonly Config: { readonly Hostname: string };
  readonly State: { readonly Health?: { readonly Status: string } };
  readonly NetworkSettings: {
    readonly Networks: Readonly<Record<string, { readonly IPAddress: string }>>;
  };
}

/** Lists the running containers of one workload, or of all. */
export async function listContainers(
  hosts: ContainerHosts,
  workload = "",
): Promise<readonly Container[]> {
  const list = async (host: Host): Promise<readonly Container[]> => {
    const engine = hosts.engine(host);
    const inspect = async (id: string): Promise<Container> => {
      const text = await callEngine(engine.socketPath, {
        method: "GET",
        path: `/containers/${id}/json`,
      });
      return toContainer(JSON.parse(text), host);
    };
    return await Promise.all((await engine.findContainers(`^${workload}`)).map(inspect));
  };
  return (await Promise.all(hostNames.map(list))).flat();
}

function toContainer(
  { Id, Name, Config, State, NetworkSettings }: Inspected,
  host: Host,
): Container {
  const name = Name.slice(1);
  const [workload = ""] = name.split(".");
  const networks = Object.entries(NetworkSettings.Networks);
  return {
    symbol: `${workload}@${host}`,
    workload,
    host,
    id: Id.slice(0, 12),
    name,
    hostname: Config.Hostname,
    health: State.Health?.Status,
    addresses: new Map(networks.map(([network, { IPAddress }]) => [network, IPAddress])),
  };
}

export async function listVirtualIps(caller: ControlCaller): Promise<Inventory["virtualIps"]> {
  const { networks } = await caller.must("ListNetworks", {});
  const { services } = await caller.must("ListServices", {});
  const names = new Map(networks.map(({ id, spec }) => [id, spec?.annotations?.name ?? ""]));
  return new Map(
    services.map(({ spec, endpoint }) => {
      const addresses = (endpoint?.virtualIps ?? []).map(
        ({ networkId, addr }) => [names.get(networkId) ?? "", addr.replace(/\/\d+$/, "")] as const,
      );
      return [spec?.annotations?.name ?? "", new Map(addresses)];
    }),
  );
}

/**
 * Returns a function that replaces values in a response with symbols: `vip:web/front` for a VIP, `web@one/front` for a
 * container's address and `<web@one>.front` for a container's name.
 */
export function makeNormalizer({
  containers,
  virtualIps,
}: Inventory): (response: Response) => Response {
  const symbols = new Map<string, string>();
  for (const [name, address] of Object.entries(upstreams)) symbols.set(address, `upstream:${name}`);
  for (const [service, addresses] of virtualIps) {
    for (const [network, address] of addresses) symbols.set(address, `vip:${service}/${network}`);
  }
  for (const { symbol, addresses } of containers) {
    for (const [network, address] of addresses) symbols.set(address, `${symbol}/${network}`);
  }
  const toSymbol = (record: string): string => {
    const named = containers.find(({ name }) => record.startsWith(name));
    if (named !== undefined) return record.replace(named.name, `<${named.symbol}>`);
    // A container resolves its own address through /etc/hosts.
    const own = containers.find(
      ({ hostname, workload }) => record === hostname && record !== workload,
    );
    return symbols.get(record) ?? (own === undefined ? record : `<hostname of ${own.symbol}>`);
  };
  return ({ status, records }) => ({ status, records: records.map(toSymbol).sort() });
}
