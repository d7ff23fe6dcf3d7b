// Limits the number of published ports that swarmd listens on. Otherwise they could exhaust its file descriptors, and
// it could neither configure networks nor write its log.
import type { NetworkProblem } from "@swarmkit/spec/overlay";
import type { MeshPort } from "../../../core/network/mesh.ts";

/** Small, because an update that replaces all ports holds the old and the new ones for a moment. */
const descriptorShare = 1 / 4;

export interface PortBudget {
  /** The ports that do not fit. */
  readonly excess: ReadonlySet<MeshPort>;
  readonly problem: NetworkProblem | undefined;
}

/** TCP ports come first, then low ports: a large range of UDP ports leaves room for ordinary services. */
export function budgetPorts(
  ports: readonly MeshPort[],
  host: { readonly descriptorsMax: number; readonly ipv6AddressCount: number },
): PortBudget {
  const costs = { sctp: 0, tcp: 1, udp: 1 + host.ipv6AddressCount };
  const ordered = ports.toSorted(
    (left, right) =>
      costs[left.protocol] - costs[right.protocol] || left.published - right.published,
  );
  const excess = new Set<MeshPort>();
  let needed = 0;
  for (const port of ordered) {
    needed += costs[port.protocol];
    if (needed > host.descriptorsMax * descriptorShare) excess.add(port);
  }
  const [first] = excess;
  const problem = first && {
    why: `swarmd's limit of ${host.descriptorsMax} open files is too low for ${ports.length} published ports: ${excess.size} of them, starting at ${first.published}/${first.protocol}, work over IPv4 only and are not reserved on the host`,
    remedy: `raise the limit to at least ${needed / descriptorShare} (LimitNOFILE in systemd, or 'ulimit -Hn') and restart swarmd, or publish fewer ports`,
    affectsPaths: false,
  };
  return { excess, problem };
}
