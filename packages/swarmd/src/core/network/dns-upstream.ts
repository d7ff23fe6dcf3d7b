// Decides who resolves a name that is not the swarm's.
import type { Task } from "@swarmkit/proto/types";
import { isLocal } from "@swarmkit/spec";

/** What a task's spec says about such names. */
export interface DnsProfile {
  /** It has `--dns`. */
  readonly hasOwnServers: boolean;
  /** It is on a network of the node's engine, whose names only the engine knows. */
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
  /** The client has asked swarmd first. Otherwise the engine's resolver has forwarded the query, and must not get it back. */
  readonly isRedirected: boolean;
  /** All of the client's overlay networks are internal. */
  readonly isInternal: boolean;
  /** The engine would answer with the `ingress` address of a local task. */
  readonly isOnIngress: boolean;
}

/** `next-server`: the response is REFUSED, after which the engine asks the task's own servers. */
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
