// The labels in the project's namespace that a deployer may set on a service. Any other needs the admin role.

import { backupTimeoutPolicy } from "@swarmkit/spec/backups";
import { labelPrefix, otherMarkers, serviceMarkers } from "@swarmkit/spec/labels";
import { type AffinityRule, affinityPolicy } from "@swarmkit/spec/placement";
import {
  cgroupnsPolicy,
  devicesPolicy,
  ipcPolicy,
  loopbackPortsPolicy,
  networkModePolicy,
  type Policy,
  pidPolicy,
  privilegedPolicy,
  pullPolicy,
  readPolicy,
  usernsPolicy,
  utsPolicy,
} from "@swarmkit/spec/policies";
import { stackOf } from "@swarmkit/spec/stack";
import { allowed, type FieldRule, needsAdmin, type Place, problem } from "./field-rules.ts";
import { type BorrowerPlace, checkDevices } from "./loan-rules.ts";
import { findRivalStack, findServiceStack } from "./ownership.ts";

type Entry = readonly [label: string, rule: FieldRule<string, BorrowerPlace>];

/** These affect only the service itself. `stack-claims.ts` checks the routes and the ports. */
const harmless: readonly string[] = [
  ...["auto-rebalance", "autoscale", "depends-on", "max-unavailable", "replace-after", "routes"],
  ...["cluster", "keep-identity"],
  ...["mounts", "protect-data", "sticky", "sticky-volumes", "strategy", "zone-max"],
  ...[
    "health-grace",
    "keep-digest",
    "keep-project",
    "pin",
    "pre-deploy",
    "pre-deploy-timeout",
    "restart-max-delay",
    "safe-updates",
  ],
  ...["update-canary", "update-canary-weight", "update-promote-after"],
  ...[
    "cron",
    "cron-history",
    "cron-overlap",
    "cron-tasks",
    "cron-timeout",
    "cron-window",
    "cron-zone",
  ],
  ...["backup", "backup-command", "backup-keep", "backup-may-shrink", "backup-method"],
  "backup-may-lag",
  // It releases only the tags that the spec names, under the same rules as the deployer's own update.
  "auto-update",
  ...["backup-exclude", "backup-verify", "restore-command", "verify-command"],
];

function byValue<T>({ label, type }: Policy<T>, rule: FieldRule<T, BorrowerPlace>): Entry {
  const { parse, parseStored = parse } = type;
  return [
    label,
    (text, place) => {
      const parsed = parseStored(text);
      return parsed.ok
        ? rule(parsed.value, place)
        : problem(place, `${parsed.why}, ${parsed.remedy}`);
    },
  ];
}

function unless<T>(policy: Policy<T>, reachesHost: (value: T) => boolean, what: string): Entry {
  return byValue(policy, (value, place) => (reachesHost(value) ? needsAdmin(place, what) : []));
}

/** Nodes read these from the container's labels, and managers copy them there from the service's. */
const containerEntries: readonly Entry[] = [
  unless(privilegedPolicy, (isPrivileged) => isPrivileged, "a privileged container"),
  byValue(devicesPolicy, checkDevices),
  ...[cgroupnsPolicy, ipcPolicy, pidPolicy, usernsPolicy, utsPolicy].map((policy) =>
    unless(
      policy,
      (mode) => !["default", "none", "private"].includes(mode),
      "a namespace of the host",
    ),
  ),
  ...[loopbackPortsPolicy, networkModePolicy, pullPolicy].map(
    ({ label }): Entry => [label, allowed],
  ),
  ...["health-action", "health-restart-after", "stop-after"].map(
    (name): Entry => [labelPrefix + name, allowed],
  ),
];

/** Anti-affinity works both ways, so a rule about other services would keep them off the nodes. */
const affinity = byValue(affinityPolicy, (rules, place) =>
  rules
    .filter(({ isEqual, subject }) => !isEqual && subject !== "node")
    .filter((rule) => rule.subject === "image" || !namesOwnServices(rule, place))
    .flatMap(({ text }) =>
      needsAdmin(
        place,
        `anti-affinity (${text}) to anything but the services of stack ${place.stack}`,
      ),
    ),
);

/** A name without the stack's prefix also matches a service outside any stack that has exactly that name. */
function namesOwnServices(rule: AffinityRule, place: Place): boolean {
  const { stack, view } = place;
  const pattern = rule.value;
  if (pattern.startsWith(`${stack}_`)) return !reachesOthers(rule, place);
  return (
    /^[a-z\d-]+$/i.test(pattern) && view.find("service", { by: "name", name: pattern }).length === 0
  );
}

/** `shop_*web` also matches `shop_eu_web`. A stack keeps the rules that it has, so that a new stack does not lock it out. */
function reachesOthers({ matches, text, value }: AffinityRule, { stack, view }: Place): boolean {
  const { own = [], others = [] } = Object.groupBy(
    view.find("service", { by: "name-prefix", prefix: `${stack}_` }),
    ({ spec }) => (findServiceStack(view, spec) === stack ? "own" : "others"),
  );
  if (own.some(({ spec }) => readPolicy(affinityPolicy, spec).some((it) => it.text === text)))
    return false;
  const start = value.replace(/\*.*/, "").toLowerCase();
  const mayMatch = (other: string): boolean =>
    value.includes("*") && `${other.toLowerCase()}_`.startsWith(start);
  return (
    findRivalStack(view, stack, value) !== undefined ||
    others.some((it) => matches(it.spec.annotations.name) || mayMatch(stackOf(it) ?? ""))
  );
}

export const containerLabelRules: ReadonlyMap<string, Entry[1]> = new Map([
  ...containerEntries,
  // The leader replaces this label, and nodes verify it.
  [otherMarkers.signatures, allowed],
  // `service-rules.ts` checks the members.
  [serviceMarkers.pod, allowed],
]);

export const serviceLabelRules: ReadonlyMap<string, Entry[1]> = new Map([
  ...containerEntries,
  ...harmless.map((name): Entry => [labelPrefix + name, allowed]),
  affinity,
  // All services share one queue of backups.
  unless(backupTimeoutPolicy, (spanMs) => spanMs > 48 * 3_600_000, "a time limit above 48h"),
  [serviceMarkers.restartDependents, allowed],
  [serviceMarkers.stopped, allowed],
  [serviceMarkers.unstated, allowed],
  [serviceMarkers.pod, allowed],
]);
