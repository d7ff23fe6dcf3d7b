import type { ServiceSpec } from "@swarmkit/proto/types";
import { isIngress, needsIngress, wantedNetworks } from "@swarmkit/spec";
import { type Refusal, refuse } from "../lib/outcome.ts";
import { findIngress } from "../store/find-ingress.ts";
import type { ReadView } from "../store/types.ts";

/**
 * Rejects networks that a service cannot be attached to. SwarmKit accepts a nonexistent network, and the tasks then
 * never start.
 */
export function checkServiceNetworks(spec: ServiceSpec, view: ReadView): Refusal | undefined {
  for (const { target } of wantedNetworks(spec.task, spec)) {
    const network = view.get("network", target);
    if (network === undefined) {
      return refuse("not-found", `network ${target} not found: create it, then refer to it by ID`);
    }
    if (!isIngress(network)) continue;
    const { name } = network.spec.annotations;
    const why = "which is a swarm internal network: publish ports instead";
    return refuse(
      "invalid-argument",
      `Service cannot be explicitly attached to the ingress network "${name}", ${why}`,
    );
  }
  if (!needsIngress(spec.endpoint)) return undefined;
  if (findIngress(view) !== undefined) return undefined;
  return refuse(
    "failed-precondition",
    "service needs ingress network, but no ingress network is present: " +
      "create one, or publish its ports in host mode",
  );
}
