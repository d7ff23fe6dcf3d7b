// The hosts, networks and containers that both swarms run in the name resolution test.
import type { HostFiles } from "../../../scripts/lib/hosts/go-engine.ts";

export type Host = "one" | "two";
export const hostNames: readonly Host[] = ["one", "two"];

/** Mock DNS servers. `stub` is on the loopback interface of host one, and the others are on a separate machine. */
export const upstreams = {
  refusing: "192.0.2.53",
  stub: "127.0.1.1",
  host: "192.0.2.56",
  engine: "192.0.2.54",
  service: "192.0.2.55",
} as const;

export const hostFiles: Readonly<Record<Host, HostFiles>> = {
  // The engine cannot reach the stub for a container that has DNS options.
  one: {
    "resolv.conf": [upstreams.refusing, upstreams.stub, upstreams.host]
      .map((address) => `nameserver ${address}\n`)
      .join(""),
  },
  two: {
    "resolv.conf": `nameserver ${upstreams.refusing}\noptions ndots:1\n`,
    "daemon.json": JSON.stringify({ dns: [upstreams.engine] }),
  },
};

/**
 * The flags for `network create`. Docker searches networks in name order, so the internal one is named to come first.
 */
export const networks: Readonly<Record<string, readonly string[]>> = {
  alone: [],
  backend: ["--internal"],
  front: ["--attachable"],
  middle: [],
  private: [],
};

/** Shared by most services on `front`. It is long enough that a response with 16 addresses exceeds 512 bytes. */
export const crowdAlias = ["a", "b", "c", "d"].map((letter) => letter.repeat(59)).join(".");

export interface Workload {
  /** For a service in a stack, `STACK_SERVICE`. */
  readonly name: string;
  /** The workload has one container on each of these hosts. */
  readonly hosts: readonly Host[];
  readonly networks: readonly string[];
  /** Aliases on the first network. */
  readonly aliases?: readonly string[];
  readonly flags?: readonly string[];
  /** Defaults to a replicated service. */
  readonly kind?: "global" | "stack" | "standalone";
  /** The state of the container on host two. `starting` applies to all containers. */
  readonly state?: "starting" | "unhealthy" | "restarted";
  /** Whether the workload's containers perform all the lookups. */
  readonly asks?: true;
  /** How the workload's names are looked up: with one UDP query each, or with every client. */
  readonly asked?: "udp" | "all";
}

const front = ["front"];
/** Delays the first check by an hour. The command always fails, in case an engine uses a separate start interval. */
const neverHealthy = [
  "--health-cmd",
  "false",
  "--health-interval",
  "1h",
  "--health-start-period",
  "1h",
];
/** As PID 1, `sleep` ignores SIGTERM, so the container keeps running after it becomes unhealthy. */
const healthyOnRequest = [
  ...["--health-cmd", "test -e /healthy", "--health-interval", "4s", "--health-retries", "1"],
  ...["--health-start-period", "1h", "--stop-grace-period", "1h"],
];

const targets: readonly Workload[] = [
  {
    name: "web",
    hosts: hostNames,
    networks: front,
    aliases: ["www"],
    flags: ["--hostname", "web-{{.Task.Slot}}", "--publish", "8080:80"],
    asked: "all",
  },
  {
    name: "everywhere",
    hosts: ["two"],
    networks: ["middle", "front", "backend"],
    aliases: ["on-middle"],
    asked: "udp",
  },
  { name: "db", hosts: ["two"], networks: ["backend"], asked: "udp" },
  {
    name: "hidden",
    hosts: ["two"],
    networks: ["private"],
    flags: ["--publish", "8081:80"],
    asked: "udp",
  },
  {
    name: "dnsrr",
    hosts: hostNames,
    networks: front,
    aliases: ["round-robin"],
    flags: ["--endpoint-mode", "dnsrr"],
    asked: "udp",
  },
  {
    name: "agent",
    kind: "global",
    hosts: hostNames,
    networks: front,
    flags: ["--hostname", "agent-{{.Node.Hostname}}"],
    asked: "udp",
  },
  {
    name: "blue",
    hosts: ["one"],
    networks: front,
    aliases: ["app"],
    flags: ["--hostname", "blue"],
    asked: "udp",
  },
  {
    name: "green",
    hosts: ["two"],
    networks: front,
    aliases: ["app"],
    flags: ["--hostname", "green.example.test"],
    asked: "udp",
  },
  { name: "idle", hosts: [], networks: front, aliases: ["app", "standby"], asked: "udp" },
  {
    name: "starting",
    hosts: hostNames,
    networks: front,
    aliases: ["app"],
    flags: [...neverHealthy, "--hostname", "starting-{{.Task.Slot}}"],
    state: "starting",
    asks: true,
    asked: "udp",
  },
  {
    name: "ailing",
    hosts: hostNames,
    networks: front,
    flags: healthyOnRequest,
    state: "unhealthy",
    asked: "udp",
  },
  // This is the network's only container on its host, so a restart makes the node leave and rejoin the network.
  {
    name: "restarted",
    hosts: ["two"],
    networks: ["alone"],
    flags: ["--restart-delay", "1s"],
    state: "restarted",
    asks: true,
    asked: "udp",
  },
  {
    name: "alpha_api",
    kind: "stack",
    hosts: ["one"],
    networks: ["front", "alpha_default"],
    asked: "udp",
  },
  {
    name: "zeta_api",
    kind: "stack",
    hosts: ["two"],
    networks: ["front", "zeta_default"],
    asked: "udp",
  },
  {
    name: "zeta_worker",
    kind: "stack",
    hosts: hostNames,
    networks: ["zeta_default"],
    asked: "all",
  },
  {
    name: "manual-one",
    kind: "standalone",
    hosts: ["one"],
    networks: front,
    aliases: ["by-hand"],
    asks: true,
    asked: "udp",
  },
  {
    name: "manual-two",
    kind: "standalone",
    hosts: ["two"],
    networks: front,
    aliases: ["tool"],
    flags: ["--hostname", "toolbox"],
    asks: true,
    asked: "all",
  },
];

const askers: readonly Omit<Workload, "hosts">[] = [
  { name: "one-network", networks: front },
  { name: "several-networks", networks: ["middle", "front", "alone"] },
  { name: "internal-only", networks: ["backend"] },
  { name: "internal-and-ordinary", networks: ["backend", "front"] },
  { name: "published", networks: front, flags: ["--publish", "8082:80"] },
  { name: "ingress-only", networks: [], flags: ["--publish", "8083:80"] },
  {
    name: "ndots",
    networks: front,
    flags: ["--dns-option", "ndots:2", "--dns-search", "corp.test"],
  },
  { name: "own-dns", networks: front, flags: ["--dns", upstreams.service] },
  { name: "zeta_client", kind: "stack", networks: ["front", "zeta_default"] },
];

export const workloads: readonly Workload[] = [
  ...targets,
  ...askers.map((asker): Workload => ({ ...asker, hosts: ["one"], asks: true })),
  { name: "engine-dns", hosts: ["two"], networks: front, asks: true },
];

/** Whether the workload's container on that host should receive traffic. */
export function isHealthy({ state }: Workload, host: Host): boolean {
  return state !== "starting" && !(state === "unhealthy" && host === "two");
}
