// Session affinity by source IP: the service's VIP and published ports route a client to the same task for as long as
// the set of tasks is unchanged. SwarmKit has no such feature or field, so it is a service label.
import type { ServiceSpec } from "@swarmkit/proto/types";

const label = "swarmkit.ts.sticky";

export function isSticky({ annotations }: ServiceSpec): boolean {
  return Object.hasOwn(annotations.labels, label) && annotations.labels[label] === "true";
}
