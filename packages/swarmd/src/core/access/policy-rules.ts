// The labels in the project's namespace that a deployer may set on a service. Any other needs the admin role.
import { labelPrefix, otherMarkers, serviceMarkers } from "@swarmkit/spec/labels";
import { affinityPolicy } from "@swarmkit/spec/placement";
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
  usernsPolicy,
  utsPolicy,
} from "@swarmkit/spec/policies";
import { allowed, type FieldRule, needsAdmin, type Place, problem } from "./field-rules.ts";

type Entry = readonly [label: string, rule: FieldRule<string>];

/** These affect only the service itself. `stack-claims.ts` checks the routes and the ports. */
const harmless: readonly string[] = [
  ...["auto-rebalance", "autoscale", "depends-on", "max-unavailable", "replace-after", "routes"],
  ...["sticky", "sticky-volumes", "strategy", "zone-max"],
  ...["pin", "pre-deploy", "pre-deploy-timeout", "restart-max-delay"],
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
  "restore-command",
];

function byValue<T>({ label, type }: Policy<T>, rule: FieldRule<T>): Entry {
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
  unless(devicesPolicy, (devices) => devices.length > 0, "a device"),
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
  ...["health-action", "health-restart-after"].map((name): Entry => [labelPrefix + name, allowed]),
];

/** Anti-affinity works both ways, so a rule about other services would keep them off the nodes. */
const affinity = byValue(affinityPolicy, (rules, place) =>
  rules
    .filter(({ isEqual, subject }) => !isEqual && subject !== "node")
    .filter(({ subject, value }) => subject === "image" || !namesOwnServices(value, place))
    .flatMap(({ text }) =>
      needsAdmin(place, `anti-affinity (${text}) to anything but services named ${place.stack}_*`),
    ),
);

/** A name without the stack's prefix also matches a service outside any stack that has exactly that name. */
function namesOwnServices(pattern: string, { stack, view }: Place): boolean {
  if (pattern.startsWith(`${stack}_`)) return true;
  return (
    /^[a-z\d-]+$/i.test(pattern) && view.find("service", { by: "name", name: pattern }).length === 0
  );
}

export const containerLabelRules: ReadonlyMap<string, FieldRule<string>> = new Map([
  ...containerEntries,
  // The leader replaces this label, and nodes verify it.
  [otherMarkers.signatures, allowed],
  // `service-rules.ts` checks the members.
  [serviceMarkers.pod, allowed],
]);

export const serviceLabelRules: ReadonlyMap<string, FieldRule<string>> = new Map([
  ...containerEntries,
  ...harmless.map((name): Entry => [labelPrefix + name, allowed]),
  affinity,
  [serviceMarkers.restartDependents, allowed],
  [serviceMarkers.pod, allowed],
]);
