import type { EndpointSpec } from "@swarmkit/proto/types";
import { type Refusal, refuse } from "../lib/outcome.ts";
import { findPortConflict } from "../store/find-port-conflict.ts";
import type { ReadView } from "../store/types.ts";

/** Rejects a port that another service already publishes. The message matches SwarmKit's. */
export function checkPortConflicts(
  endpoint: EndpointSpec | undefined,
  view: ReadView,
  ownServiceId: string | undefined,
): Refusal | undefined {
  const conflict = findPortConflict(endpoint, view, ownServiceId);
  if (conflict === undefined) return undefined;
  const { port, owner } = conflict;
  const use = port.publishMode === "HOST" ? "a host-published port" : "an ingress port";
  const service = `'${owner.spec.annotations.name}' (${owner.id})`;
  return refuse(
    "invalid-argument",
    `port '${port.publishedPort}' is already in use by service ${service} as ${use}`,
  );
}
