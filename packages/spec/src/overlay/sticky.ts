// Session affinity by source IP: the service's VIP and published ports route a client to the same task for as long as
// the set of tasks is unchanged.
import type { ServiceSpec } from "@swarmkit/proto/types";
import { readPolicy } from "../policies/policy.ts";
import { stickyPolicy } from "../policies/service-policies.ts";

export function isSticky(spec: ServiceSpec): boolean {
  return readPolicy(stickyPolicy, spec);
}
