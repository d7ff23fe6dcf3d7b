// The DNS zone that `--listen-dns` serves, as a function of the store.
import type { Service } from "@swarmkit/proto/types";
import { isIpv6 } from "@swarmkit/spec/addresses";
import { wildcardOf } from "@swarmkit/spec/gateway";
import { findGateway, listRoutes } from "../routes/gateway.ts";
import type { ReadView } from "../store/types.ts";
import { findHosts, findPortTargets, type Host, type PortTarget } from "./port-targets.ts";

/** Applies to negative answers too. */
const ttlSeconds = 5;
/** Bounds the work of one query, because a service can publish a range of thousands of ports. */
const portsPerNameMax = 32;
/** Port names are not validated when a service is created. */
const portLabel = /^[\w-]{1,62}$/;

type Soa = Readonly<Record<"mname" | "rname", string> & Record<"serial" | "minimum", number>>;

export type ZoneRecord = { readonly ttl: number } & (
  | { readonly type: "A" | "AAAA" | "NS"; readonly data: string }
  | {
      readonly type: "SRV";
      readonly data: { readonly port: number; readonly target: string; readonly weight: number };
    }
  | { readonly type: "SOA"; readonly data: Soa }
);

export interface Zone {
  readonly soa: ZoneRecord;
  /** Takes a lowercase name. Returns undefined if the name does not exist. */
  find(name: string): readonly ZoneRecord[] | undefined;
}

export interface ZoneSource {
  /** The name of the zone, in lowercase and without a trailing dot. */
  readonly origin: string;
  /** The manager that serves the zone. */
  readonly nodeId: string;
  /** The Raft index of the view. */
  readonly index: number;
}

type Records = () => readonly ZoneRecord[];

export function isInZone(name: string, origin: string): boolean {
  return name === origin || name.endsWith(`.${origin}`);
}

/** Records are computed when they are first requested, because each mesh port has one for every node. */
export function buildZone(view: ReadView, { index, nodeId, origin }: ZoneSource): Zone {
  const names = listNames(view, origin);
  // A resolver that gets NXDOMAIN for a name assumes that nothing exists below it (RFC 8020).
  for (const name of names.keys()) {
    const parent = name.slice(name.indexOf(".") + 1);
    if (name !== origin && !names.has(parent)) names.set(parent, () => []);
  }
  const mname = toNodeName(nodeId, origin);
  const data = {
    mname,
    rname: `hostmaster.${origin}`,
    serial: index % 2 ** 32,
    minimum: ttlSeconds,
  };
  const soa: ZoneRecord = { type: "SOA", ttl: ttlSeconds, data };
  const routed = names.get(origin);
  names.set(origin, () => [
    soa,
    { type: "NS", ttl: ttlSeconds, data: mname },
    ...(routed?.() ?? []),
  ]);
  return {
    soa,
    find(asked) {
      const name = names.has(asked) ? asked : wildcardOf(asked);
      const records = names.get(name)?.();
      if (records !== undefined) names.set(name, () => records);
      return records;
    },
  };
}

/** A route takes precedence over a service of the same name, and a node over a route. */
function listNames(view: ReadView, origin: string): Map<string, Records> {
  const names = new Map<string, Records>();
  const hosts = findHosts(view);
  const targetsOf = (
    service: Service,
    ports = service.endpoint?.ports ?? [],
  ): readonly (readonly PortTarget[])[] =>
    ports.slice(0, portsPerNameMax).map((port) => findPortTargets(view, hosts, service, port));
  for (const service of view.find("service", { by: "all" })) {
    const name = `${service.spec.annotations.name.toLowerCase()}.${origin}`;
    const labeled = (service.endpoint?.ports ?? []).flatMap((port) =>
      [port.name, String(port.targetPort)]
        .filter((label) => portLabel.test(label))
        .map((label) => ({ port, owner: `_${label}._${port.protocol}.${name}`.toLowerCase() })),
    );
    if (labeled.length > 0) names.set(name, () => toAddresses(chooseHosts(targetsOf(service))));
    for (const [owner, group] of Map.groupBy(labeled, (it) => it.owner)) {
      const ports = group.map(({ port }) => port);
      names.set(owner, () => toSrvRecords(targetsOf(service, ports).flat(), origin));
    }
  }
  const gateway = findGateway(view);
  const proxies: Records = () => (gateway ? toAddresses(chooseHosts(targetsOf(gateway))) : []);
  for (const { host } of listRoutes(view)) if (isInZone(host, origin)) names.set(host, proxies);
  for (const host of hosts.values())
    names.set(toNodeName(host.nodeId, origin), () => toAddresses([host]));
  return names;
}

/** An address query does not say which port the client wants, so it gets the hosts that serve the most ports. */
function chooseHosts(targetsByPort: readonly (readonly PortTarget[])[]): readonly Host[] {
  const counts = new Map<Host, number>();
  for (const targets of targetsByPort) {
    for (const host of new Set(targets.map((it) => it.host)))
      counts.set(host, (counts.get(host) ?? 0) + 1);
  }
  const most = Math.max(...counts.values());
  return [...counts.keys()].filter((host) => counts.get(host) === most);
}

function toAddresses(hosts: readonly Host[]): readonly ZoneRecord[] {
  const addresses = new Set(hosts.map(({ address }) => address));
  return [...addresses].map((data) => ({
    type: isIpv6(data) ? "AAAA" : "A",
    ttl: ttlSeconds,
    data,
  }));
}

function toSrvRecords(targets: readonly PortTarget[], origin: string): readonly ZoneRecord[] {
  const distinct = new Map(targets.map((it) => [`${it.host.nodeId}:${it.port}`, it]));
  return [...distinct.values()].map(({ host, port }) => ({
    type: "SRV",
    ttl: ttlSeconds,
    // Some load balancers send nothing to a target with weight 0.
    data: { port, target: toNodeName(host.nodeId, origin), weight: 1 },
  }));
}

/** Uses the ID, because hostnames need not be unique or valid in DNS, and each node chooses its own. */
function toNodeName(nodeId: string, origin: string): string {
  return `${nodeId.toLowerCase()}.node.${origin}`;
}
