import { type Labeled, type Policy, showPolicy } from "@swarmkit/spec/policies";
import { type Detail, detail } from "./details.ts";

/** Returns a line of `inspect` output for each policy that is set. */
export function policyDetails(
  depth: number,
  policies: readonly Policy[],
  spec: Labeled,
): readonly Detail[] {
  return policies.flatMap((policy) => detail(depth, policy.title, showPolicy(policy, spec)));
}
