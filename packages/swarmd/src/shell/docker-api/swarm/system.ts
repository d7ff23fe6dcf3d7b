// The ping, version and info endpoints, which clients call first.
import { arch, cpus, release, totalmem } from "node:os";
import type { Node } from "@swarmkit/proto/types";
import { toDockerSwarm } from "@swarmkit/spec/docker";
import type { TemplateFields, TemplateValue } from "@swarmkit/spec/template";
import { newestVersion, oldestVersion } from "../../../core/docker-api/versions.ts";
import { version } from "../../base/version.ts";
import { type Answer, answerEmpty, answerJson } from "../http/answer.ts";
import type { ApiCall, Route } from "../http/route.ts";
import { type DockerApiNode, openSwarm } from "./context.ts";
import { askLocalEngine } from "./local-engine.ts";
import { findCluster } from "./swarm.ts";

/** Go's architecture names, as used in images. */
const architectures: Readonly<Record<string, string>> = { x64: "amd64", ia32: "386" };
/** The kernel's architecture names, as reported by nodes. */
const machines: Readonly<Record<string, string>> = { x64: "x86_64", arm64: "aarch64" };
const never = "0001-01-01T00:00:00Z";

/** Supported resource limits. Old clients print a warning for each one that is missing. */
const limits = {
  MemoryLimit: true,
  SwapLimit: true,
  CpuCfsPeriod: true,
  CpuCfsQuota: true,
  CPUShares: true,
  CPUSet: true,
  PidsLimit: true,
  OomKillDisable: true,
  IPv4Forwarding: true,
  BridgeNfIptables: true,
  BridgeNfIp6tables: true,
  KernelMemory: true,
};

export interface SystemCounts {
  readonly Containers: number;
  readonly ContainersRunning: number;
  readonly ContainersPaused: number;
  readonly ContainersStopped: number;
  readonly Images: number;
  readonly Warnings: readonly string[] | null;
}

type Count = (call: ApiCall) => Promise<SystemCounts>;

export function systemRoutes(node: DockerApiNode, count: Count): readonly Route[] {
  return [
    { method: "GET", path: "/_ping", answer: () => ping(node, "OK") },
    { method: "HEAD", path: "/_ping", answer: () => ping(node) },
    // The response has no CORS headers, so browsers block cross-origin requests.
    { method: "OPTIONS", path: "/{any...}", answer: () => answerEmpty() },
    { method: "GET", path: "/version", answer: () => answerJson({ entries: describeVersion() }) },
    {
      method: "GET",
      path: "/info",
      answer: async (call) => answerJson({ entries: await describeSystem(node, call, count) }),
    },
  ];
}

function ping(node: DockerApiNode, body?: string): Answer {
  return {
    status: 200,
    contentType: "text/plain; charset=utf-8",
    headers: {
      "cache-control": "no-cache, no-store, must-revalidate",
      pragma: "no-cache",
      swarm: node.manager() === undefined ? "active/worker" : "active/manager",
    },
    ...(body === undefined ? {} : { body }),
  };
}

function describeVersion(): Readonly<Record<string, TemplateValue>> {
  const facts = {
    ApiVersion: `1.${newestVersion}`,
    MinAPIVersion: `1.${oldestVersion}`,
    GitCommit: "",
    GoVersion: "",
    Os: "linux",
    Arch: architectures[arch()] ?? arch(),
    KernelVersion: release(),
    BuildTime: never,
  };
  const details = { entries: { ...facts, Experimental: "false" } };
  const engine = { entries: { Name: "Engine", Version: version, Details: details } };
  const platform = { entries: { Name: "SwarmKit in TypeScript" } };
  return { Platform: platform, Components: [engine], Version: version, ...facts };
}

/** Describes the whole swarm as one machine, as classic Swarm did. */
async function describeSystem(
  node: DockerApiNode,
  call: ApiCall,
  count: Count,
): Promise<Readonly<Record<string, TemplateValue>>> {
  const common = {
    ServerVersion: version,
    OSType: "linux",
    Architecture: machines[arch()] ?? arch(),
    KernelVersion: release(),
    Debug: false,
    ExperimentalBuild: false,
    SystemTime: new Date().toISOString(),
    IndexServerAddress: "https://index.docker.io/v1/",
    ...limits,
    Warnings: null,
  };
  const { managers, nodeId } = node.status();
  if (node.manager() === undefined) {
    const remotes = managers.map((address) => ({ entries: { NodeID: "", Addr: address } }));
    const swarm = describeMember({ nodeId, isManager: false, remotes });
    const host = {
      ...(await describeEngine(node, call)),
      NCPU: cpus().length,
      MemTotal: totalmem(),
    };
    return { ...common, ID: nodeId, ...host, Swarm: swarm };
  }
  const swarm = openSwarm(node, call);
  const [cluster, { nodes }] = await Promise.all([findCluster(swarm), swarm.call("ListNodes")]);
  const own = nodes.find(({ id }) => id === nodeId);
  const remotes = nodes.flatMap(({ id, managerStatus }) =>
    managerStatus === undefined ? [] : [{ entries: { NodeID: id, Addr: managerStatus.addr } }],
  );
  return {
    ...common,
    ID: cluster.id,
    Name: own?.description?.hostname ?? "",
    OperatingSystem: `a swarm of ${nodes.length} ${nodes.length === 1 ? "node" : "nodes"}`,
    ...(await count(call)),
    NCPU: sum(nodes, ({ description }) => (description?.resources?.nanoCpus ?? 0) / 1e9),
    MemTotal: sum(nodes, ({ description }) => description?.resources?.memoryBytes ?? 0),
    Plugins: describePlugins(nodes),
    Labels: Object.entries(own?.description?.engine?.labels ?? {}).map((pair) => pair.join("=")),
    Swarm: {
      entries: {
        ...describeMember({ nodeId, isManager: true, remotes }).entries,
        NodeAddr: own?.status.addr ?? "",
        Nodes: nodes.length,
        Managers: remotes.length,
        Cluster: withoutTokens(toDockerSwarm(cluster)),
      },
    },
  };
}

/** The engine's other fields include proxy URLs, which can contain passwords. */
async function describeEngine(
  node: DockerApiNode,
  call: ApiCall,
): Promise<Readonly<Record<string, TemplateValue>>> {
  const info = await askLocalEngine<Record<string, string | number>>(node, call, "/info");
  const shown = /^(Name|OperatingSystem|Images|Containers(Running|Paused|Stopped)?)$/;
  return Object.fromEntries(Object.entries(info ?? {}).filter(([key]) => shown.test(key)));
}

interface Member {
  readonly nodeId: string;
  readonly isManager: boolean;
  readonly remotes: readonly TemplateValue[];
}

function describeMember({ isManager, nodeId, remotes }: Member): {
  readonly entries: Readonly<Record<string, TemplateValue>>;
} {
  return {
    entries: {
      NodeID: nodeId,
      NodeAddr: "",
      LocalNodeState: "active",
      ControlAvailable: isManager,
      Error: "",
      RemoteManagers: remotes,
    },
  };
}

function sum(nodes: readonly Node[], read: (node: Node) => number): number {
  return Math.round(nodes.reduce((total, node) => total + read(node), 0));
}

/** Lists the plugins that at least one node has. */
function describePlugins(nodes: readonly Node[]): TemplateValue {
  const plugins = nodes.flatMap(({ description }) => description?.engine?.plugins ?? []);
  const namesOf = (wanted: string): TemplateValue => [
    ...new Set(plugins.flatMap(({ name, type }) => (type === wanted ? [name] : []))),
  ];
  const types = { Volume: namesOf("Volume"), Network: namesOf("Network"), Log: namesOf("Log") };
  return { entries: { ...types, Authorization: null } };
}

/** Access to `/info` must not reveal the join tokens. */
function withoutTokens({ fields, ...rest }: TemplateFields): TemplateFields {
  const { JoinTokens: _, ...others } = fields;
  return { ...rest, fields: others };
}
