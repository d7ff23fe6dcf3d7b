import { getCodec } from "@swarmkit/proto";
import type { GetUsageRequest, GetUsageResponse } from "@swarmkit/proto/types";
import { joinMembers, mainRole } from "@swarmkit/spec/pods";
import { beforeEach, expect, test } from "vitest";
import { aService, aTask } from "../../testing/builders.ts";
import { createLedStore } from "../../testing/led-store.ts";
import { observe, toUsage } from "../autoscale/observe.ts";
import { roundsKept } from "./sample-ring.ts";
import type { UsageCounters } from "./usage.ts";
import { stoppedServicesMax, UsageRecorder } from "./usage-recorder.ts";

const capacity = { cpuCount: 4, memoryTotalBytes: 1000, diskUsedBytes: 1, diskTotalBytes: 2 };
let recorder: UsageRecorder;

beforeEach(() => {
  recorder = new UsageRecorder();
});

/** Takes the CPU seconds of tasks that are named SERVICE.SLOT. The host always uses two cores. */
function record(round: number, seconds: Readonly<Record<string, number>> = {}): void {
  const reading = (cpuSeconds: number): UsageCounters => ({
    atMs: round * 5000,
    cpuSeconds,
    memoryBytes: 100,
    disk: [round * 50, round * 500],
    network: undefined,
  });
  const tasks = Object.keys(seconds).map((id) => aTask({ id, serviceId: id.split(".")[0] ?? "" }));
  const counters = new Map(Object.entries(seconds).map(([id, used]) => [id, reading(used)]));
  recorder.record(round, { host: reading(round * 10), capacity, tasks, counters });
}

function report(fields: Partial<GetUsageRequest> = {}): GetUsageResponse | undefined {
  return recorder.report(
    getCodec("GetUsageRequest").create({
      withNodes: true,
      withServices: true,
      withTasks: true,
      ...fields,
    }),
  );
}

test("a task that was already running gets its rates from two readings, not from its lifetime", () => {
  record(0, { "web.1": 9000, "web.2": 0 });
  expect(report()).toBeUndefined();
  record(1, { "web.1": 9005, "web.2": 2.5, "web.3": 1 });
  expect(report()).toMatchObject({
    nodes: [
      {
        cpuCount: 4,
        latest: { cpuCores: 2, diskReadBytesPerSecond: 10, diskWriteBytesPerSecond: 100 },
      },
    ],
    services: [{ taskCount: 2, latest: { cpuCores: 1.5, memoryBytes: 200 } }],
    tasks: [{ latest: { cpuCores: 1 }, hasDisk: true, hasNetwork: false }, { taskId: "web.2" }],
  });
});

test("a counter reset causes neither a spike nor a decreasing total", () => {
  for (const [round, used] of [100, 105, 1, 6].entries()) record(round, { "web.1": used });
  const history = report({ historySeconds: 60 })?.tasks[0]?.history;
  expect(history?.map(({ cpuCores }) => cpuCores)).toEqual([1, 0, 1]);
  expect(recorder.summarize()?.services[0]?.integrals.cpuCores).toBe(10);
});

test("recent CPU usage covers the last 30 s", () => {
  for (let round = 0; round <= 20; round += 1) record(round, { "web.1": Math.min(round, 17) * 5 });
  expect(report()?.tasks).toMatchObject([{ recentCpuCores: 0.5, latest: { cpuCores: 0 } }]);
});

test("an hour is kept, and missed rounds do not show the previous hour", () => {
  for (let round = 0; round <= 1000; round += 1) record(round);
  expect(report({ historySeconds: 3600 })?.nodes[0]?.history).toHaveLength(roundsKept);
  record(1008);
  const history = report({ historySeconds: 50 })?.nodes[0]?.history;
  expect(history?.map(({ timeMs }) => timeMs / 1000)).toEqual([
    -45, -40, -25, -20, -15, -10, -5, 0,
  ]);
});

test("a service's history outlives its tasks by an hour, and counts them only while they ran", () => {
  for (let round = 0; round <= 4; round += 1)
    record(round, round <= 2 ? { "web.1": round * 5 } : {});
  expect(report({ historySeconds: 20, stepSeconds: 20 })).toMatchObject({
    tasks: [],
    services: [{ taskCount: 0, history: [{ cpuCores: 0.5 }] }],
  });
  expect(recorder.summarize()?.services).toEqual([]);
  record(2 + roundsKept);
  expect(report()?.services).toEqual([]);
});

test("only the most recently stopped services are kept", () => {
  for (let round = 0; round < 600; round += 1) record(round, { [`job${round >> 1}.1`]: 0 });
  expect(report()?.services).toHaveLength(stoppedServicesMax + 1);
  expect(report({ serviceIds: ["job0", "job298"] })?.services).toMatchObject([
    { serviceId: "job298" },
  ]);
});

test("a pod uses the sum of its running containers, and scales by those with a reservation", () => {
  const member = (name: string, kind: "MAIN" | "SIDECAR", nanoCpus = 0) => ({
    ...mainRole,
    name,
    kind,
    spec: aTask({ spec: { container: { image: name }, resources: { reservations: { nanoCpus } } } })
      .spec,
  });
  const spec = joinMembers([member("app", "MAIN", 2e9), member("side", "SIDECAR")]);
  const service = aService();
  const task = aTask({
    id: "t",
    serviceId: service.id,
    nodeId: "n",
    spec,
    desiredState: "RUNNING",
    status: { state: "RUNNING" },
  });
  const sample = (round: number, ...ids: string[]) => {
    const total = round * 5;
    const host = {
      atMs: total * 1000,
      cpuSeconds: total,
      memoryBytes: 1,
      disk: undefined,
      network: [total, 0],
    } as const;
    recorder.record(round, {
      host,
      capacity,
      tasks: [task],
      counters: new Map(ids.map((id) => [id, host])),
    });
    return report()?.tasks ?? [];
  };
  sample(10, "t", "t/side");
  const tasks = sample(11, "t", "t/side");
  expect(tasks[0]?.latest).toMatchObject({
    cpuCores: 2,
    memoryBytes: 2,
    networkReceiveBytesPerSecond: 1,
  });
  const { store } = createLedStore((transaction) => transaction.create("task", task));
  const { measured } = observe(
    store.view(),
    service,
    toUsage({ tasks, unavailable: [] }),
    Infinity,
  );
  expect(measured).toMatchObject([{ nanoCpus: 0.5 }]);
  expect(sample(12, "t")).toMatchObject([
    { latest: { cpuCores: 1 }, containers: [{ name: "app" }] },
  ]);
});
