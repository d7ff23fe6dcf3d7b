import type { EndpointSpec, PortConfig } from "@swarmkit/proto/types";
import { refuse, type SpecRefusal } from "./refusal.ts";

/** Validates an endpoint spec in isolation, with SwarmKit's rules. */
export function checkEndpointSpec(endpoint: EndpointSpec | undefined): SpecRefusal | undefined {
  if (endpoint === undefined) return undefined;
  const published = new Set<string>();
  for (const port of endpoint.ports) {
    if (endpoint.mode === "DNSRR" && port.publishMode === "INGRESS") {
      return refuse("EndpointSpec: port published with ingress mode can't be used with dnsrr mode");
    }
    if (port.publishedPort === 0) continue;
    if (published.has(publishedPortKey(port))) {
      return refuse("EndpointSpec: duplicate published ports provided");
    }
    published.add(publishedPortKey(port));
  }
  return undefined;
}

/** Two published ports conflict if they have the same key. */
export function publishedPortKey({ publishedPort, protocol }: PortConfig): string {
  return `${protocol}/${publishedPort}`;
}
