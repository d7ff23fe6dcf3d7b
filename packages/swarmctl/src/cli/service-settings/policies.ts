// Settings that are stored as service labels, generated from the policy table.
import { type Policy, servicePolicies, withPolicy } from "@swarmkit/spec/policies";
import { policyDetails } from "../../format/policy-details.ts";
import { policyFlag } from "../flags/policy-flags.ts";
import type { Setting, Topic } from "./setting.ts";

function policySetting(policy: Policy): Setting {
  return {
    field: `annotations.labels.${policy.label}`,
    spellings: [{ key: policy.flag, uses: ["create", "update"], flag: policyFlag(policy) }],
    shown: {
      place: "service",
      toDetails: ({ spec }, depth) => policyDetails(depth, [policy], spec),
    },
    findChange: async (_, values) => {
      const value = values[policy.flag];
      return value === undefined ? undefined : (spec) => withPolicy(spec, policy, value);
    },
  };
}

export const policyTopic: Topic = {
  heading: "Policies:",
  settings: servicePolicies.map(policySetting),
};
