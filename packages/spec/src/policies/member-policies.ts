// The policies that make a service's replicas distinguishable members instead of interchangeable tasks.

import { accept, refuse } from "../parse/parsed.ts";
import { definePolicy, type Policy, type PolicyType } from "./policy.ts";
import { booleanType } from "./types.ts";

export const keepIdentityPolicy: Policy<boolean> = definePolicy({
  name: "keep-identity",
  title: "Keep Identity",
  summary: "give each replica the same hostname and overlay addresses in all of its tasks",
  type: booleanType,
  default: false,
  overridesSwarm: true,
  modes: ["replicated"],
  leaderFeature: "clusters",
});

const clusterNameType: PolicyType<string> = {
  placeholder: "name",
  parse: (text) =>
    /^[\w.-]{0,63}$/.test(text)
      ? accept(text.toLowerCase())
      : refuse("it is not a name", "use at most 63 letters, digits, dots, dashes and underscores"),
  format: String,
};

export const clusterPolicy: Policy<string> = definePolicy({
  name: "cluster",
  title: "Cluster",
  summary:
    "make the replicas members of a cluster, with those of the stack's services that name it",
  type: clusterNameType,
  default: "",
  modes: ["replicated"],
  leaderFeature: "clusters",
});

export const memberPolicies: readonly Policy[] = [clusterPolicy, keepIdentityPolicy];
