import type { EndpointSpec, PortConfig, Service } from "@swarmkit/proto/types";
import { publishedPortKey } from "@swarmkit/spec";
import type { ReadView } from "./types.ts";

/** A port as the service that has it publishes it. */
export interface PortConflict {
  readonly port: PortConfig;
  readonly owner: Service;
}

/**
 * A port of the endpoint that another service has. Two services may publish one port in host mode: the
 * scheduler keeps them apart.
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
