// One change for every field and policy of a service's spec, for the test of which spec is in force.
import type { DeepPartial, ServiceSpec } from "../../../packages/proto/gen/types.ts";

export interface Ids {
  readonly back: string;
  readonly gateway: string;
  readonly secret: string;
  readonly config: string;
}

/** The value that the field gets, or `rejected` with one that no update of this service may have. */
export type Change = unknown | { readonly rejected: unknown };

const file = { name: "/f", uid: "0", gid: "0", mode: 0o444 };
const seconds = (count: number) => ({ seconds: count, nanos: 0 });

export const serviceChanges = (ids: Ids): Record<string, Change> => ({
  annotations: { rejected: { name: "other" } },
  replicated: { replicas: 1 },
  global: { rejected: {} },
  replicatedJob: { rejected: { maxConcurrent: 1, totalCompletions: 1 } },
  globalJob: { rejected: {} },
  update: { parallelism: 4, order: "START_FIRST", monitor: seconds(90) },
  rollback: { parallelism: 4 },
  networks: { rejected: [{ target: ids.back }] },
  endpoint: {
    ports: [
      { publishedPort: 8080, targetPort: 81 },
      { publishedPort: 443, targetPort: 444 },
    ],
  } satisfies DeepPartial<ServiceSpec["endpoint"]>,
});

export const taskChanges = (ids: Ids): Record<string, Change> => ({
  attachment: { rejected: { containerId: "c" } },
  generic: { rejected: { kind: "plugin" } },
  resources: { reservations: { nanoCpus: 9e9 } },
  restart: { condition: "NONE" },
  placement: { constraints: ["node.labels.zone==typo"] },
  logDriver: { name: "none" },
  networks: [{ target: ids.back, aliases: ["next"] }, { target: ids.gateway }],
  forceUpdate: 7,
  resourceReferences: [{ resourceId: ids.config, resourceType: "CONFIG" }],
});

export const containerChanges = (ids: Ids): Record<string, Change> => ({
  image: "web:3",
  labels: { a: "b" },
  command: ["serve"],
  args: ["--new"],
  hostname: "new",
  env: ["V=2"],
  dir: "/srv",
  user: "1",
  groups: ["1"],
  privileges: { noNewPrivileges: true },
  init: { value: true },
  tty: true,
  openStdin: true,
  readOnly: true,
  stopSignal: "SIGINT",
  mounts: [{ type: "VOLUME", source: "other", target: "/d" }],
  stopGracePeriod: seconds(60),
  pullOptions: { registryAuth: "e30=" },
  secrets: [{ secretId: ids.secret, secretName: "key", file }],
  configs: [{ configId: ids.config, configName: "site", file }],
  hosts: ["192.0.2.1 old"],
  dnsConfig: { nameservers: ["192.0.2.1"] },
  healthcheck: { test: ["CMD", "true"] },
  isolation: "ISOLATION_PROCESS",
  pidsLimit: 10,
  sysctls: { "net.core.somaxconn": "1" },
  capabilityAdd: ["CAP_NET_ADMIN"],
  capabilityDrop: ["CAP_CHOWN"],
  ulimits: [{ name: "nofile", soft: 1, hard: 1 }],
  oomScoreAdj: 1,
});

export const policyChanges: Record<string, Change> = {
  autoscale: { rejected: "min=1,max=2,cpu=70" },
  "depends-on": "stuck=healthy",
  "max-unavailable": "4",
  "replace-after": "never",
  routes: "new.test:81,shop.test:81",
  sticky: "true",
  "sticky-volumes": "true",
  "protect-data": "true",
  "safe-updates": "true",
  mounts: "/data=scratch",
  affinity: "node.labels.zone==typo",
  "auto-rebalance": "true",
  strategy: "random",
  "zone-max": "1",
  "health-grace": "1m",
  "keep-digest": "true",
  "keep-project": "true",
  "keep-identity": "true",
  cluster: "ring",
  "auto-update": { rejected: "true" },
  pin: "site",
  "pre-deploy": "false again",
  "pre-deploy-timeout": "4s",
  "restart-max-delay": "1h",
  "update-canary": "1%",
  "update-canary-weight": "5%",
  "update-promote-after": "1h",
  cron: { rejected: "@daily" },
  "cron-history": { rejected: "1" },
  "cron-overlap": { rejected: "allow" },
  "cron-tasks": { rejected: "2" },
  "cron-timeout": { rejected: "1s" },
  "cron-window": { rejected: "10s" },
  "cron-zone": { rejected: "Europe/Berlin" },
  backup: { rejected: "@daily" },
  "backup-command": "dump",
  "backup-exclude": "/media",
  "backup-keep": "1",
  "backup-may-lag": "true",
  "backup-may-shrink": "true",
  "backup-method": "pause",
  "backup-timeout": "1h",
  "backup-verify": "never",
  "restore-command": "load",
  "verify-command": "check",
  cgroupns: "host",
  devices: "/dev/null",
  "health-action": "unroute",
  "stop-after": "20s",
  "health-restart-after": { rejected: "1m" },
  ipc: "host",
  "loopback-ports": { rejected: "80" },
  "network-mode": { rejected: "none" },
  pid: "host",
  privileged: "true",
  pull: "always",
  userns: "host",
  uts: "host",
};
