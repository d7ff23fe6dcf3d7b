// The policies of a service. The leader reads them from the current service, never from a task's copy of the labels,
// so a change takes effect without replacing tasks. The container policies are the exception.

import { accept, refuse } from "../parse/parsed.ts";
import { autoscalePolicy } from "./autoscale-policy.ts";
import { backupPolicies } from "./backup-policies.ts";
import { containerPolicies } from "./container-policies.ts";
import { cronPolicies } from "./cron-policies.ts";
import { dataPolicies } from "./data-policies.ts";
import { type Dependencies, dependenciesType } from "./dependencies-type.ts";
import { autoUpdatePolicy } from "./image-policies.ts";
import { memberPolicies } from "./member-policies.ts";
import { placementPolicies } from "./placement-policies.ts";
import { definePolicy, type Policy, type PolicyType } from "./policy.ts";
import { releasePolicies } from "./release-policies.ts";
import { type Route, routesType } from "./routes-type.ts";
import { formatShare, parseShare, type Share } from "./share-type.ts";
import { booleanType, durationOrNever } from "./types.ts";

/** A number of replicas, or a percentage of them. `auto` is the update parallelism, or 1 in a cluster. */
export type Budget = Share | "auto";

const budgetType: PolicyType<Budget> = {
  placeholder: "count|percent",
  choices: ["auto"],
  parse: (text) => {
    if (text.toLowerCase() === "auto") return accept("auto");
    const share = parseShare(text);
    if (share.ok) return share;
    return refuse("it is not a count or a percentage", "use at least 1, 1% to 100%, or auto");
  },
  format: (budget) => (budget === "auto" ? budget : formatShare(budget)),
};

export const stickyPolicy: Policy<boolean> = definePolicy({
  name: "sticky",
  flag: "sessionAffinity",
  title: "Session Affinity",
  summary: "send all connections from one source IP to the same task",
  type: booleanType,
  default: false,
});

export const dependsOnPolicy: Policy<Dependencies> = definePolicy<Dependencies>({
  name: "depends-on",
  title: "Depends On",
  summary: "services that must be ready before the first task starts: db=healthy,cache=started",
  type: dependenciesType,
  default: new Map(),
});

export const stickyVolumesPolicy: Policy<boolean> = definePolicy({
  name: "sticky-volumes",
  title: "Sticky Volumes",
  summary: "bind each replica to the node that has its local volumes, and wait for that node",
  type: booleanType,
  default: false,
  overridesSwarm: true,
  modes: ["replicated"],
  leaderFeature: "stateful",
});

export const maxUnavailablePolicy: Policy<Budget> = definePolicy<Budget>({
  name: "max-unavailable",
  title: "Max Unavailable",
  summary:
    "replicas that may be down during updates, drains and moves (default auto: the update parallelism, or 1 in a cluster)",
  type: budgetType,
  default: "auto",
  modes: ["replicated"],
});

export const replaceAfterPolicy: Policy<number> = definePolicy({
  name: "replace-after",
  title: "Replace After",
  summary: "how long a node must be down before its tasks are replaced (default 0s)",
  type: durationOrNever(),
  default: 0,
  modes: ["replicated"],
  leaderFeature: "stateful",
});

export const routesPolicy: Policy<readonly Route[]> = definePolicy<readonly Route[]>({
  name: "routes",
  flag: "route",
  title: "Routes",
  summary:
    "serve a container port over HTTPS through the gateway; options follow after spaces: allow=RANGE, auth=SECRET, forward-auth=ROUTE, auth-header=NAME, strip-path, header=NAME:VALUE, body-limit=SIZE; or use 'HOST redirect=HOST'",
  type: routesType,
  default: [],
  modes: ["replicated", "global"],
  grantsAccess: true,
});

export const servicePolicies: readonly Policy[] = [
  autoscalePolicy,
  dependsOnPolicy,
  maxUnavailablePolicy,
  replaceAfterPolicy,
  routesPolicy,
  stickyPolicy,
  stickyVolumesPolicy,
  ...dataPolicies,
  ...memberPolicies,
  ...placementPolicies,
  ...releasePolicies,
  autoUpdatePolicy,
  ...cronPolicies,
  ...backupPolicies,
  ...containerPolicies,
];
