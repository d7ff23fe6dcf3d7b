import type { EndpointSpec, PortConfig, Service } from "@swarmkit/proto/types";
import { publishedPortKey } from "@swarmkit/spec";
import type { ReadView } from "./types.ts";

/** A conflicting port and the service that publishes it. */
export interface PortConflict {
  readonly port: PortConfig;
  readonly owner: Service;
}

/**
 * Finds a port of the endpoint that another service already publishes. Two services may publish the same port in host
 * mode, because the scheduler places them on different nodes.
 */
export function findPortConflict(
  endpoint: EndpointSpec | undefined,
  view: ReadView,
  ownServiceId: string | undefined,
): PortConflict | undefined {
  const wanted = new Map<string, PortConfig["publishMode"]>();
  for (const port of endpoint?.ports ?? []) {
    if (port.publishedPort !== 0) wanted.set(publishedPortKey(port), port.publishMode);
  }
  if (wanted.size === 0) return undefined;
  for (const owner of view.find("service", { by: "all" })) {
    if (owner.id === ownServiceId) continue;
    const ports = [...(owner.spec.endpoint?.ports ?? []), ...(owner.endpoint?.ports ?? [])];
    for (const port of ports) {
      const mode = wanted.get(publishedPortKey(port));
      if (mode === undefined || (mode === "HOST" && port.publishMode === "HOST")) continue;
      return { port, owner };
    }
  }
  return undefined;
}
