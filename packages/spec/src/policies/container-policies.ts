// The service policies that a node applies to a task's container. `task-policies.ts` copies them into the task spec.
import { type Device, devicesType } from "./devices-type.ts";
import { type LoopbackPort, loopbackPortsType } from "./loopback-ports-type.ts";
import type { Permission } from "./node-features.ts";
import { definePolicy, type Policy } from "./policy.ts";
import { booleanType, choiceType, durationOrNever } from "./types.ts";

export const privilegedPolicy: Policy<boolean> = definePolicy({
  name: "privileged",
  title: "Privileged",
  summary: "give the containers all capabilities and devices of the host",
  type: booleanType,
  default: false,
  requires: () => "privileged",
  grantsAccess: true,
});

export const devicesPolicy: Policy<readonly Device[]> = definePolicy({
  name: "devices",
  flag: "device",
  title: "Devices",
  summary: "share a host device with the containers: /dev/ttyUSB0[:TARGET][:rwm], or a CDI name",
  type: devicesType,
  default: [],
  requires: () => "device",
  grantsAccess: true,
});

function defineNamespace(
  name: Permission,
  title: string,
  others: readonly string[] = [],
): Policy<string> {
  return definePolicy({
    name,
    title: `${title} Namespace`,
    summary: `the containers' ${title} namespace; host shares the node's`,
    type: choiceType(["host", ...others, "default"]),
    default: "default",
    requires: (mode) => (mode === "host" ? name : "container-options"),
    grantsAccess: true,
  });
}

export const pidPolicy: Policy<string> = defineNamespace("pid", "PID");
export const ipcPolicy: Policy<string> = defineNamespace("ipc", "IPC", ["none"]);
export const cgroupnsPolicy: Policy<string> = defineNamespace("cgroupns", "Cgroup", ["private"]);
export const utsPolicy: Policy<string> = defineNamespace("uts", "UTS");
export const usernsPolicy: Policy<string> = defineNamespace("userns", "User");

export const networkModePolicy: Policy<string> = definePolicy({
  name: "network-mode",
  title: "Network Mode",
  summary: "with none, the containers have only a loopback interface",
  type: choiceType<string>(["none", "default"]),
  default: "default",
  requires: () => "container-options",
});

export const loopbackPortsPolicy: Policy<readonly LoopbackPort[]> = definePolicy({
  name: "loopback-ports",
  title: "Loopback Ports",
  summary:
    "host-mode ports to publish only on the node's loopback address; -p 127.0.0.1:8080:80 sets this",
  type: loopbackPortsType,
  default: [],
  requires: () => "container-options",
});

export type PullPolicy = "missing" | "always" | "never";

export const pullPolicy: Policy<PullPolicy> = definePolicy<PullPolicy>({
  name: "pull",
  title: "Pull",
  summary: "when a node pulls the image: missing (default), always, or never",
  type: choiceType(["missing", "always", "never"]),
  default: "missing",
  requires: () => "container-options",
});

export const healthActionPolicy: Policy<"restart" | "unroute"> = definePolicy<
  "restart" | "unroute"
>({
  name: "health-action",
  title: "Health Action",
  summary:
    "restart an unhealthy task (default), or unroute it: send it no traffic until it recovers",
  type: choiceType(["restart", "unroute"]),
  default: "restart",
  modes: ["replicated", "global"],
  // Another leader would count an unhealthy task as available, and stop the healthy ones in an update.
  leaderFeature: "readiness",
  requires: () => "readiness",
});

export const healthRestartAfterPolicy: Policy<number> = definePolicy({
  name: "health-restart-after",
  title: "Health Restart After",
  summary:
    "with --health-action unroute, restart a task that stays unhealthy this long (default never)",
  type: durationOrNever(1000),
  default: Number.POSITIVE_INFINITY,
  requires: () => "readiness",
});

/** Limits both the lease and the grace period, because nothing but time frees the lease of a dead host. */
export const fencingMsMax: number = 5 * 60_000;

export const stopAfterPolicy: Policy<number> = definePolicy({
  name: "stop-after",
  title: "Stop After",
  summary:
    "stop a task whose node has reached no leader for this long, and only then start its replacement (default never)",
  type: durationOrNever(5000, fencingMsMax),
  default: Number.POSITIVE_INFINITY,
  modes: ["replicated"],
  leaderFeature: "fencing",
  requires: () => "fencing",
});

export const containerPolicies: readonly Policy[] = [
  cgroupnsPolicy,
  devicesPolicy,
  healthActionPolicy,
  healthRestartAfterPolicy,
  ipcPolicy,
  loopbackPortsPolicy,
  networkModePolicy,
  pidPolicy,
  privilegedPolicy,
  pullPolicy,
  stopAfterPolicy,
  usernsPolicy,
  utsPolicy,
];
