import { once } from "node:events";
import { Readable } from "node:stream";
import { setImmediate } from "node:timers/promises";
import { getCodec } from "@swarmkit/proto";
import type { DeepPartial, GetUsageResponse, Node } from "@swarmkit/proto/types";
import { reportedLabels } from "@swarmkit/spec/labels";
import { expect, test } from "vitest";
import { pointsMax } from "../../../core/usage/plan-query.ts";
import { usageFeature } from "../../../core/usage/usage.ts";
import { aNode, aService, aTask, testEpoch } from "../../../testing/builders.ts";
import { createLedStore } from "../../../testing/led-store.ts";
import { ManualClock } from "../../../testing/manual-clock.ts";
import { reportTimeoutMs } from "../usage/fetch-report.ts";
import { fetchesMax } from "../usage/latest-reports.ts";
import { historyRequestsMax, UsageApi } from "./usage-api.ts";

type Answer = DeepPartial<GetUsageResponse> | Uint8Array | "hang";

const all = { withNodes: true, withServices: true, withTasks: true };
const engine = { labels: { [reportedLabels.features]: usageFeature } };
const latest = { cpuCores: 1 };

function honest(nodeId: string): Answer {
  const history = [{ timeMs: -5000, cpuCores: 2 }, latest];
  return {
    nodes: [{ latest }],
    services: [{ serviceId: "web", latest, history, taskCount: 1 }],
    tasks: [{ taskId: `on-${nodeId}`, latest }],
  };
}

/** Nodes n0, n1 and so on each run one task of the service "web". The other nodes run nothing. */
function start(count: number, answer = honest, others: readonly Node[] = []) {
  const { store } = createLedStore((transaction) => {
    transaction.create("service", aService({ id: "web" }));
    for (const node of others) transaction.create("node", node);
    for (let slot = 0; slot < count; slot += 1) {
      const nodeId = `n${slot}`;
      transaction.create("node", aNode({ id: nodeId, description: { engine } }));
      transaction.create(
        "task",
        aTask({ id: `on-${nodeId}`, serviceId: "web", slot, nodeId, status: { state: "RUNNING" } }),
      );
    }
  });
  const clock = new ManualClock();
  const asked: string[] = [];
  const codec = getCodec("GetUsageResponse");
  const api = new UsageApi({
    store,
    clock,
    callNode: async (nodeId, _, signal) => {
      asked.push(nodeId);
      const report = answer(nodeId);
      if (report === "hang") throw await once(signal, "abort");
      const bytes = report instanceof Uint8Array ? report : codec.encode(codec.create(report));
      return { status: 200, headers: {}, body: Readable.from([bytes]) };
    },
  });
  api.start();
  const pass = async (durationMs: number): Promise<void> => {
    await setImmediate();
    clock.advance(durationMs);
    await setImmediate();
  };
  return { api, asked, clock, pass };
}

test("clients share one report per node and interval, and nothing runs once they stop asking", async () => {
  const { api, asked, clock, pass } = start(2);
  const [sums, tasks] = await Promise.all([
    api.get({ withServices: true }),
    api.get({ withTasks: true, nodeIds: ["n1", "unknown"] }),
  ]);
  expect(sums).toMatchObject({
    nodes: [],
    tasks: [],
    services: [{ taskCount: 2, latest: { cpuCores: 2 }, history: [] }],
  });
  expect(tasks.tasks).toMatchObject([{ taskId: "on-n1", nodeId: "n1", serviceId: "web" }]);
  await api.get(all);
  expect(asked).toHaveLength(2);
  await pass(5000);
  await api.get(all);
  await pass(60_000);
  expect(asked).toHaveLength(4);
  expect(clock.nextTimer()).toBeUndefined();
});

test("nodes that cannot report usage get a reason without being queried", async () => {
  const { api, asked } = start(0, honest, [
    aNode({ id: "a", status: { state: "DOWN" } }),
    aNode({ id: "b" }),
    aNode({ id: "c", description: { engine: { labels: { [reportedLabels.version]: "0.1.0" } } } }),
  ]);
  expect((await api.get(all)).unavailable.map(({ reason }) => reason)).toEqual([
    "node a (a) is down",
    "node b (b) runs an agent that does not report usage, such as Docker's",
    "node c (c) runs a version of swarmd that does not report usage: upgrade it",
  ]);
  expect((await api.get({ ...all, serviceIds: ["web"] })).unavailable).toEqual([]);
  expect(asked).toEqual([]);
});

test("hung nodes hold up only the first request, and report again when they recover", async () => {
  let isHung = true;
  const { api, asked, pass } = start(fetchesMax + 1, (id) =>
    isHung && id !== "n9" ? "hang" : honest(id),
  );
  const first = api.get(all);
  expect(asked).toHaveLength(fetchesMax);
  await pass(reportTimeoutMs);
  expect((await first).unavailable[0]?.reason).toBe(
    "node n0 (n0) did not report its usage within 3 s",
  );
  await pass(20_000);
  const second = api.get(all);
  await pass(250);
  expect((await second).nodes).toMatchObject([{ nodeId: "n9" }]);
  isHung = false;
  await pass(5000);
  expect((await api.get(all)).unavailable).toEqual([]);
});

test("a service's history is summed on the leader's clock, including nodes that it has left", async () => {
  const { api } = start(2, honest, [aNode({ id: "former", description: { engine } })]);
  const { services } = await api.get({
    withServices: true,
    serviceIds: ["web"],
    historySeconds: 60,
  });
  const history = [
    { timeMs: testEpoch - 5000, cpuCores: 6 },
    { timeMs: testEpoch, cpuCores: 3 },
  ];
  expect(services).toMatchObject([{ taskCount: 2, history }]);
});

test("the step grows with the number of rows", async () => {
  const { stepSeconds } = await start(50).api.get({ ...all, historySeconds: 3600, stepSeconds: 1 });
  expect(stepSeconds).toBe(20);
  expect((150 * 3600) / stepSeconds).toBeLessThanOrEqual(pointsMax);
});

test("a node cannot report for others, and a malformed report affects only its node", async () => {
  const own = {
    taskId: "on-n0",
    serviceId: "other",
    recentCpuCores: Number.NaN,
    latest: { cpuCores: -1 },
  };
  const forged = { nodes: [{ nodeId: "n1" }, {}], tasks: [own, own, { taskId: "on-n1" }] };
  const { api } = start(2, (id) => (id === "n0" ? forged : Uint8Array.of(255)));
  expect(await api.get(all)).toMatchObject({
    nodes: [{ nodeId: "n0" }],
    tasks: [{ serviceId: "web", recentCpuCores: 0, latest: { cpuCores: 0 } }],
    unavailable: [{ nodeId: "n1" }],
  });
});

test("requests beyond the limits, or to a former leader, are refused", async () => {
  const { api } = start(1);
  await expect(api.get({ historySeconds: 3601 })).rejects.toThrow("nodes keep 3600 s");
  const running = Array.from({ length: historyRequestsMax }, () => api.get({ historySeconds: 5 }));
  await expect(api.get({ historySeconds: 5 })).rejects.toMatchObject({
    code: "resource-exhausted",
  });
  await Promise.all(running);
  api.stop();
  await expect(api.get(all)).rejects.toMatchObject({ code: "not-leader" });
});
