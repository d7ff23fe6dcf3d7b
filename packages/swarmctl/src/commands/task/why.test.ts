import type { DeepPartial, Node, Service, Task } from "@swarmkit/proto/types";
import { taskMarkers } from "@swarmkit/spec/labels";
import { moveRecords, newMove } from "@swarmkit/spec/local-data";
import { expect, test } from "vitest";
import { aNode, aService, aTask, secondsAgo } from "../../testing/builders.ts";
import { fakeCluster } from "../../testing/fake-cluster.ts";
import { transcribe } from "../../testing/run-swarmctl.ts";

const golden = "../../../testdata/task-why.txt";

const lack = "this host lacks nft: install nftables";
const nodes: readonly DeepPartial<Node>[] = [
  aNode("a"),
  aNode("b", { status: { state: "DOWN" } }),
  aNode("c", { spec: { availability: "DRAIN" } }),
  aNode("d", {
    description: { hostname: "d", engine: { labels: { "swarmkit.ts.networks": lack } } },
  }),
  aNode("e", {
    description: { hostname: "e", engine: { plugins: [{ type: "Network", name: "overlay" }] } },
  }),
];
const services: readonly DeepPartial<Service>[] = [
  aService("web", { specVersion: { index: 5 } }),
  aService("stuck", {
    previousSpec: { task: { container: { image: "stuck:1" } } },
    updateStatus: { state: "PAUSED", message: "update paused due to failure" },
  }),
];

function web(id: string, parts: DeepPartial<Task>): DeepPartial<Task> {
  const status = { state: "RUNNING", timestamp: secondsAgo(120), ...parts.status } as const;
  return aTask("web", 1, { id, specVersion: { index: 5 }, ...parts, status });
}

const placement = [
  "1 node not available for new tasks",
  "insufficient resources on 1 node",
  "scheduling constraints not satisfied on 2 nodes",
  "unsupported platform on 1 node",
  "missing plugin on 1 node",
  "host-mode port already in use on 1 node",
  "max replicas per node limit exceed",
  "cannot fulfill requested CSI volume mounts on 1 node: 1 because volume data is in use",
].join("; ");

const tasks = [
  web("runs", {}),
  web("silent", { nodeId: "nodebid" }),
  web("unplaced", {
    nodeId: "",
    status: { state: "PENDING", err: `no suitable node (${placement})` },
    spec: {
      resources: {
        reservations: {
          nanoCpus: 4_000_000_000,
          memoryBytes: 2 ** 31,
          generic: [{ discreteResourceSpec: { kind: "gpu", value: 2 } }],
        },
      },
      placement: {
        constraints: ["node.role==worker", "node.labels.disk==ssd"],
        platforms: [{ os: "linux", architecture: "arm64" }],
        maxReplicas: 1,
      },
    },
  }),
  web("held", {
    nodeId: "",
    status: {
      state: "PENDING",
      err: "waits for db to be healthy: 0 of 1 tasks run; waits for init to complete: not all of its 3 tasks have",
    },
  }),
  web("new", { nodeId: "", status: { state: "NEW", err: "network front has no free address" } }),
  web("overlayless", {
    nodeId: "",
    networks: [{ network: { id: "frontid", driverState: { name: "overlay" } } }],
    status: {
      state: "PENDING",
      err: `no suitable node (missing plugin on 1 node: 1 without overlay networks (${lack}))`,
    },
  }),
  web("secretive", {
    slot: 4,
    status: {
      state: "REJECTED",
      err: "network front is encrypted, which nodes with swarmd cannot do yet",
    },
  }),
  web("pulling", { status: { state: "PREPARING", message: "preparing" } }),
  web("delayed", { desiredState: "READY", status: { state: "READY" } }),
  web("crashed", {
    meta: { createdAt: secondsAgo(400) },
    slot: 2,
    desiredState: "SHUTDOWN",
    status: { state: "FAILED", err: "task: non-zero exit (137): killed" },
  }),
  web("successor", { slot: 2, status: { state: "STARTING" } }),
  web("no-image", { slot: 3, status: { state: "REJECTED", err: "No such image: buzybox:1" } }),
  web("drained", { nodeId: "nodecid", desiredState: "SHUTDOWN" }),
  web("scaled", { slot: 9, desiredState: "REMOVE" }),
  web("replaced", {
    slot: 2,
    meta: { createdAt: secondsAgo(100) },
    specVersion: { index: 4 },
    desiredState: "SHUTDOWN",
    status: { state: "SHUTDOWN" },
  }),
  aTask("stuck", 1),
  aTask("gone", 1, { desiredState: "REMOVE" }),
];

test("why explains why a task is not running, and suggests a remedy", async () => {
  const ids = tasks.map(({ id = "" }) => id);
  const lines = [
    ...ids.map((id) => `task why ${id}`),
    "task why runs --format json",
    "task why web.2",
    "task why web.77",
    "task why no",
  ];
  const handlers = fakeCluster({ nodes, services, tasks });
  await expect(await transcribe(lines, { handlers })).toMatchFileSnapshot(golden);
});

test("names the reason why the slot's last move failed", async () => {
  const withdrawn = web("withdrawn", {
    annotations: { labels: { [taskMarkers.move]: "abandoned" } },
    desiredState: "SHUTDOWN",
    status: { state: "SHUTDOWN" },
  });
  const annotations = moveRecords.write("web.1", {
    ...newMove,
    phase: "failed",
    error: "disk full",
  });
  const handlers = {
    ...fakeCluster({ nodes, services, tasks: [web("runs", {}), withdrawn] }),
    ListResources: () => ({ resources: [{ annotations }] }),
  };
  expect(await transcribe(["task why runs"], { handlers })).toContain(
    "its last move failed: disk full",
  );
});
