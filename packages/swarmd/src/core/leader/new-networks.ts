// The networks that are created with every swarm.
import type { Network, NetworkSpec } from "@swarmkit/proto/types";
import { ingressName, predefinedLabel } from "@swarmkit/spec";
import { emptyAnnotations, emptyMeta } from "../model/empty.ts";

/** Every engine has these built-in networks. A swarm network with the same name lets services use them. */
const predefinedNames = ["bridge", "host"] as const;

/** Creates the default ingress network for the routing mesh. */
export function newIngressNetwork(id: string): Network {
  const spec = { ...newSpec(ingressName), ingress: true, driverConfig: noDriver, ipam: noIpam };
  return { id, meta: emptyMeta, spec, pendingDelete: false };
}

/** Creates the swarm objects for the engines' built-in networks. */
export function newPredefinedNetworks(newId: () => string): readonly Network[] {
  return predefinedNames.map((name) => {
    const annotations = { ...emptyAnnotations, name, labels: { [predefinedLabel]: "true" } };
    const spec = { ...newSpec(name), annotations, driverConfig: { name, options: {} } };
    return { id: newId(), meta: emptyMeta, spec, pendingDelete: false };
  });
}

const noDriver = { name: "", options: {} };
const noIpam = { configs: [] };

function newSpec(name: string): NetworkSpec {
  return {
    annotations: { ...emptyAnnotations, name },
    ipv6Enabled: false,
    internal: false,
    attachable: false,
    ingress: false,
  };
}
