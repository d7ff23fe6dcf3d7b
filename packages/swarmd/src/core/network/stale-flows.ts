// Finds flows with stale conntrack entries. NAT is decided on a flow's first packet. Unless the entry is deleted, a UDP
// client that keeps its socket never reaches a new task, and an unanswered TCP handshake sends each connection that
// reuses its source port to the same lost task for two minutes.
import { isInSubnet, parseIpv4, parseSubnet } from "@swarmkit/spec";
import type { MeshPlan, MeshPort } from "./mesh.ts";
import { meshLink } from "./mesh-rules.ts";
import type { NetworkPlan } from "./network-plan.ts";

export type FlowProtocol = "udp" | "tcp";

/** The `conntrack` filters for flows that may move to another task. Established TCP connections must stay. */
export const movableFlows: Readonly<Record<FlowProtocol, readonly string[]>> = {
  udp: ["-p", "udp"],
  tcp: ["-p", "tcp", "--state", "SYN_SENT"],
};

/** An address that is translated, on one port or on all of them. */
export interface Frontend {
  readonly address: string;
  readonly port?: number;
  readonly backends: readonly string[];
}

/** The translations of one network namespace. */
export interface Translations {
  readonly frontends: readonly Frontend[];
  /** Other programs also use NAT on the host, so only flows to this backend are known to be swarmd's. */
  readonly ownBackend?: string;
}

/** The flows from any client to `address` that `backend` answers. */
export interface StaleFlows {
  readonly address: string;
  readonly port: number;
  readonly backend: string;
}

/** Stands for every address of the host. */
const anyLocal = "local";

/** Virtual IPs, and published ports if this is the mesh's network. */
export function networkTranslations(
  { balancers, id }: Pick<NetworkPlan, "balancers" | "id">,
  mesh: Pick<MeshPlan, "networkId" | "ports"> | undefined,
  protocol: FlowProtocol,
): Translations {
  const { address } = meshLink.inside;
  const ports =
    mesh?.networkId === id ? mesh.ports.filter((port) => port.protocol === protocol) : [];
  return {
    frontends: [
      ...balancers.map((balancer) => ({ address: balancer.address, backends: balancer.targets })),
      ...ports.map(({ published, tasks }) => ({ address, port: published, backends: tasks })),
    ],
  };
}

/** On the host, published ports are translated to the ingress namespace. */
export function hostTranslations(ports: readonly MeshPort[]): Translations {
  const ownBackend = meshLink.inside.address;
  const frontends = ports
    .filter(({ protocol }) => protocol === "udp")
    .map(({ published }) => ({ address: anyLocal, port: published, backends: [ownBackend] }));
  return { frontends, ownBackend };
}

/** False when the change cannot have made a flow stale, as when a service only gains another task. */
export function canStrandFlows(before: Translations, after: Translations): boolean {
  const [old, wanted] = [toBackends(before), toBackends(after)];
  if ([...old.keys()].some((key) => !wanted.has(key))) return true;
  return [...wanted].some(([key, backends]) => {
    if (backends.size === 0) return false;
    const previous = [...(old.get(key) ?? [])];
    return previous.length === 0 || previous.some((backend) => !backends.has(backend));
  });
}

/** The original destination and the source of replies, in a line of `conntrack -L`. */
const entryPattern = / dst=(\S+) sport=\d+ dport=(\d+) .*?src=(\S+) /g;

/** Flows stay with a draining task while their service has no other. */
export function findStaleFlows(
  listing: string,
  translations: Translations,
  localAddresses: ReadonlySet<string>,
): readonly StaleFlows[] {
  const { ownBackend } = translations;
  const byFrontend = toBackends(translations);
  const stale = new Map<string, StaleFlows>();
  for (const [, address = "", port = "", backend = ""] of listing.matchAll(entryPattern)) {
    const isLocal = localAddresses.has(address) || address.startsWith("127.");
    const backends =
      byFrontend.get(address) ?? byFrontend.get(`${isLocal ? anyLocal : address} ${port}`);
    const isStale =
      backends === undefined
        ? backend !== address && backend === (ownBackend ?? backend)
        : backends.size > 0 && !backends.has(backend);
    if (isStale)
      stale.set(`${address} ${port} ${backend}`, { address, port: Number(port), backend });
  }
  return [...stale.values()];
}

/** The client, and the source and destination of replies. */
const clientPattern = / src=(\S+) dst=\S+ sport=.*?src=(\S+) dst=(\S+) /g;

/** The backends of flows that are masqueraded although their client is in none of the `ambiguous` subnets. */
export function findMaskedBackends(
  listing: string,
  ambiguous: readonly string[],
): ReadonlySet<string> {
  const subnets = [meshLink.subnet, ...ambiguous].flatMap((subnet) => parseSubnet(subnet) ?? []);
  const backends = new Set<string>();
  for (const [, client = "", backend = "", replyTo] of listing.matchAll(clientPattern)) {
    const number = parseIpv4(client);
    if (replyTo === client || number === undefined) continue;
    if (!subnets.some((subnet) => isInSubnet(subnet, number))) backends.add(backend);
  }
  return backends;
}

function toBackends({ frontends }: Translations): ReadonlyMap<string, ReadonlySet<string>> {
  return new Map(
    frontends.map(({ address, backends, port }) => [
      port === undefined ? address : `${address} ${port}`,
      new Set(backends),
    ]),
  );
}
