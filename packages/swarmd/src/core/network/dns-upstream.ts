// Chooses the upstream resolver for a name outside the swarm.
import type { Task } from "@swarmkit/proto/types";
import { isLocal } from "@swarmkit/spec";

/** The parts of a task's spec that affect the choice. */
export interface DnsProfile {
  /** The task was created with `--dns`. */
  readonly hasOwnServers: boolean;
  /** The task is on a node-local network, whose names only the engine knows. */
  readonly hasLocalNetworks: boolean;
}

export function dnsProfileOf({ networks, spec }: Task): DnsProfile {
  return {
    hasOwnServers: (spec.container?.dnsConfig?.nameservers ?? []).length > 0,
    hasLocalNetworks: networks.some(({ network }) => network !== undefined && isLocal(network)),
  };
}

export interface UnknownName {
  /** Undefined for a standalone container, and for a task of another node. */
  readonly profile: DnsProfile | undefined;
  /**
   * True if the query came directly to swarmd. Otherwise the engine's resolver forwarded it, and it must not be sent
   * back there.
   */
  readonly isRedirected: boolean;
  /** All of the client's overlay networks are internal. */
  readonly isInternal: boolean;
  /** The engine would answer with the `ingress` address of a local task. */
  readonly isOnIngress: boolean;
}

/** `next-server` responds with REFUSED, which makes the engine try the task's own DNS servers. */
export type DnsUpstream = "engine" | "host" | "next-server" | "none";

export function chooseUpstream(query: UnknownName): DnsUpstream {
  const { isInternal, isOnIngress, isRedirected, profile } = query;
  const { hasLocalNetworks = false, hasOwnServers = false } = profile ?? {};
  const isIsolated = isInternal && !hasLocalNetworks && !hasOwnServers;
  if (!isRedirected) {
    if (hasOwnServers) return "next-server";
    return isIsolated ? "none" : "host";
  }
  // Engines before 25 forward to a resolver on the host's loopback even from an internal network.
  if (isIsolated && profile !== undefined) return "none";
  return isOnIngress && !hasLocalNetworks ? "host" : "engine";
}
