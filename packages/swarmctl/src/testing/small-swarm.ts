// A small, realistic swarm with full-length IDs and a few failures.

import { createHash } from "node:crypto";
import type { DeepPartial, Node, Task, WatchRequest } from "@swarmkit/proto/types";
import { imageRecords, tagRecords } from "@swarmkit/spec/images";
import { featureLabel } from "@swarmkit/spec/policies";
import { aNode, aService, aTask, secondsAgo, statefulEngine, testNowMs } from "./builders.ts";
import type { FakeEngineReply, Handlers } from "./fake-client.ts";
import { fakeCluster } from "./fake-cluster.ts";
import { smallAudit } from "./small-audit.ts";

const [manager1, worker1, waiting] = [
  "n9w4ro86mok154pgz60n2acew",
  "qfj97yb4dcxoryot2bamswlic",
  "sjztxfljs0oxyq54cj3fwukin",
] as const;

const engine = statefulEngine("20.10.24");
const digest = `sha256:${createHash("sha256").update("shop").digest("hex")}`;
const image = {
  name: "shop:1",
  os: "linux",
  architecture: "amd64",
  blobs: `${digest}=52000000`,
  pushedAt: testNowMs - 7_200_000,
  stacks: "",
  isShared: false,
  isPrivate: false,
};
const resources = [
  { kind: imageRecords.kind, annotations: imageRecords.write(digest, image) },
  {
    kind: tagRecords.kind,
    annotations: tagRecords.write(image.name, {
      name: image.name,
      digest,
      stack: "",
      builtFor: "",
      pushedAt: 0,
    }),
  },
];

const nodes: readonly DeepPartial<Node>[] = [
  aNode("manager-1", {
    id: manager1,
    spec: { desiredRole: "MANAGER", membership: "ACCEPTED", availability: "ACTIVE" },
    managerStatus: { addr: "10.0.0.1:4242", leader: true, reachability: "REACHABLE" },
    description: {
      hostname: "manager-1",
      platform: { os: "linux", architecture: "x86_64" },
      resources: { nanoCpus: 2e9, memoryBytes: 8 * 2 ** 30 },
      engine: { ...engine, labels: { ...engine.labels, [featureLabel("pushed-images")]: "true" } },
    },
  }),
  aNode("worker-1", {
    id: worker1,
    spec: { membership: "ACCEPTED", availability: "DRAIN" },
    status: { state: "DOWN", addr: "10.0.0.2" },
  }),
  aNode("", {
    id: waiting,
    spec: { membership: "PENDING", availability: "ACTIVE" },
    status: { state: "UNKNOWN", message: "waits to be accepted", addr: "10.0.0.3" },
    certificate: { csr: Buffer.from("a request"), status: { state: "PENDING" } },
  }),
];

const serviceId = "vho66nr3kehnf4606s0gl908m";
const service = aService("web", { id: serviceId, specVersion: { index: 5 } });

function task(slot: number, id: string, parts: DeepPartial<Task> = {}): DeepPartial<Task> {
  return aTask("web", slot, {
    id,
    serviceId,
    nodeId: manager1,
    specVersion: { index: 5 },
    ...parts,
  });
}

const tasks = [
  task(1, "q638c8wv6g0dsq15kth56tji3", {
    status: {
      state: "RUNNING",
      timestamp: secondsAgo(180),
      message: "started",
      container: { containerId: "c0ffee".repeat(10), pid: 4242 },
    },
  }),
  task(2, "wrq5ns6zo4fp2zja5iagi2fuo"),
  task(2, "f6op4ce51ap9qzmwyy0ir3841", {
    meta: { version: { index: 8 }, createdAt: secondsAgo(4000) },
    desiredState: "SHUTDOWN",
    nodeId: worker1,
    status: {
      state: "REJECTED",
      timestamp: secondsAgo(3900),
      err: "No such image: busybox:1.36; the node has to pull it, and its registry does not answer",
    },
  }),
];

const named = (id: string, name: string) => ({
  id,
  meta: { version: { index: 9 }, createdAt: secondsAgo(7200) },
  spec: { annotations: { name } },
});

const cluster = {
  ...named("kbx8s0tdpooqcr3wcygucyktz", "default"),
  rootCa: {
    caCertHash: `sha256:${"0c12d373".repeat(8)}`,
    joinTokens: {
      worker: `SWMTKN-1-${"0atzpyhl3u".repeat(5)}-${"eyy5nu2mx".repeat(3).slice(0, 25)}`,
      manager: `SWMTKN-1-${"0atzpyhl3u".repeat(5)}-${"225203an6".repeat(3).slice(0, 25)}`,
    },
  },
};

const meta = { version: { index: 30 }, updatedAt: secondsAgo(1) };
const hello = { context: { serviceId, nodeId: manager1, taskId: "q638c8wv6g0dsq15kth56tji3" } };
const backup = Buffer.from("the bytes of a backup");

/** Returns the response of Docker Engine on manager-1. */
function engineAnswers(path: string): FakeEngineReply {
  if (path === "/networks" || path === "/containers/json?all=1") return { body: [] };
  if (path === "/version") return { body: { ApiVersion: "1.41" } };
  if (path.startsWith("/system/df")) return { body: diskUsage };
  if (/\/(archive\?|export$)/.test(path)) return { body: "the bytes of an archive\n" };
  if (path.endsWith("/import")) return { body: {} };
  if (path.endsWith("/exec")) return { status: 201, body: { Id: "e1" } };
  if (path === "/exec/e1/start") return { status: 101, body: frame("uid=0(root)\n") };
  if (path === "/exec/e1/json") return { body: { ExitCode: 0 } };
  if (path.startsWith("/forward/")) return { status: 204 };
  if (path.includes("/stats")) return { body: engineStats };
  return { status: 404, body: { message: "page not found" } };
}

/** Wraps text in a stdout frame of Docker's multiplexed stream format. */
export function frame(text: string): Uint8Array {
  return Buffer.from([1, 0, 0, 0, 0, 0, 0, text.length, ...Buffer.from(text)]);
}

const route = { port: 8080, serviceId, serviceName: "web", healthyBackends: 2, backends: 3 };
const failedOrder = {
  id: "acme/shop.example.com",
  name: "shop.example.com",
  hosts: ["shop.example.com"],
  nextAttempt: secondsAgo(-300),
  attempts: 1,
  problem: "port 80 of shop.example.com is closed to the CA",
  explanationUrl: "https://ca.example.com/incident",
  inUse: true,
};
const uploaded = {
  id: "uploaded/own",
  name: "own",
  uploaded: true,
  hosts: ["*.example.org"],
  state: "EXPIRING" as const,
  notAfter: secondsAgo(-5 * 86_400),
  inUse: true,
};

const diskUsage = {
  LayersSize: 300e6,
  Images: [
    { Id: "sha256:1", RepoTags: ["busybox:1.36"], Containers: 1, Size: 200e6, SharedSize: 100e6 },
    { Id: "sha256:2", RepoTags: ["busybox:1.35"], Containers: 0, Size: 200e6, SharedSize: 100e6 },
  ],
  Containers: [{ State: "running", SizeRw: 4096 }, { State: "exited" }],
  Volumes: null,
  BuildCache: [{ Size: 1024, InUse: false, Shared: false }],
};

const engineStats = {
  cpu_stats: { cpu_usage: { total_usage: 3e9 }, system_cpu_usage: 20e9, online_cpus: 2 },
  precpu_stats: { cpu_usage: { total_usage: 2e9 }, system_cpu_usage: 16e9 },
  memory_stats: { usage: 60 * 2 ** 20, limit: 2 ** 30, stats: { inactive_file: 10 * 2 ** 20 } },
  networks: { eth0: { rx_bytes: 2048, tx_bytes: 1024 }, eth1: { rx_bytes: 2048, tx_bytes: 0 } },
  blkio_stats: { io_service_bytes_recursive: [{ op: "Read", value: 4096 }] },
  pids_stats: { current: 3 },
};

export const smallSwarm: Handlers = {
  ListAudit: () => smallAudit,
  status: { state: "manager", managers: [], nodeId: manager1, isRegistered: true },
  ...fakeCluster({
    nodes,
    services: [service],
    tasks,
    clusters: [cluster],
    networks: [
      { ...named("x8ftzn9a8k7s3r5gnr3x4bqz1", "front"), driverState: { name: "overlay" } },
    ],
    secrets: [named("ies53iuta23gjcqo7stgap31c", "key")],
    volumes: [
      {
        id: "cagj4vyaymo6s1vcgh69sbt4b",
        spec: {
          annotations: { name: "data" },
          driver: { name: "disks" },
          accessMode: { scope: "SINGLE_NODE", sharing: "NONE", mount: { fsType: "ext4" } },
        },
        volumeInfo: { volumeId: "disk-data", capacityBytes: 10 * 2 ** 30 },
        publishStatus: [{ nodeId: manager1, state: "PUBLISHED" }],
      },
    ],
    configs: [
      {
        ...named("rg6nhvztxnfo201keq5xu5dlg", "site"),
        spec: { annotations: { name: "site" }, data: Buffer.from("listen 80\n") },
      },
    ],
  }),
  CreateService: () => ({ service }),
  CreateExtension: () => ({}),
  CreateResource: () => ({}),
  ListResources: ({ filters }) => ({
    resources: resources.filter(({ kind }) => kind === filters?.kind),
  }),
  CheckImages: () => ({
    images: [
      {
        serviceId,
        image: `busybox:1.36@${digest}`,
        state: "outdated",
        latest: `sha256:${"5b0745af".repeat(8)}`,
      },
    ],
  }),
  FindBlobs: () => ({}),
  RemoveImage: () => ({}),
  GetGateway: () => ({
    serviceId,
    acme: { directoryUrl: "https://ca.example.com/directory", email: "ops@example.com" },
    routes: [
      { ...route, host: "shop.example.com", path: "/api", certificateId: "acme/shop.example.com" },
      { ...route, host: "www.example.org", certificateId: uploaded.id },
    ],
    certificates: [failedOrder, uploaded],
  }),
  ConfigureAcme: () => ({}),
  ConfigureAcmeDns: () => ({}),
  AddCertificate: () => ({ certificate: uploaded }),
  RemoveCertificate: () => ({}),
  RenewCertificate: () => ({}),
  GetUnlockKey: () => ({ unlockKey: new Uint8Array(32) }),
  leaveSwarm: () => ({ nodeId: "rsozg9hh4mc6rmbwmkfjs8qs8", isManager: true }),
  async *watch({ entries }: WatchRequest) {
    yield {};
    // A client waiting for a service gets no further events, because the service is already running.
    if (entries.length <= 3) await new Promise(() => undefined);
    const [first = {}] = tasks;
    const events = [
      { action: "WATCH_ACTION_UPDATE", object: { task: { ...first, meta } } },
    ] as const;
    yield { version: meta.version, events };
  },
  async *subscribeLogs() {
    yield { messages: [{ ...hello, stream: "LOG_STREAM_STDOUT", data: Buffer.from("hello\n") }] };
  },
  callEngine: ({ path }) => engineAnswers(path),
  saveSnapshot: () => [
    { info: { clusterId: cluster.id, index: 30, createdAt: secondsAgo(0) } },
    { data: backup },
    { end: { bytes: backup.length, sha256: createHash("sha256").update(backup).digest() } },
  ],
};
