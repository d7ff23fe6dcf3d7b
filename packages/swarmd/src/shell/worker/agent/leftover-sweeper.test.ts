import { setImmediate } from "node:timers/promises";
import { beforeEach, expect, test } from "vitest";
import { ManualClock } from "../../../testing/manual-clock.ts";
import { silentLogger } from "../../base/log.ts";
import type { ForeignTrace, SharedHost } from "../executor/port.ts";
import { DispatcherError } from "./dispatcher-connection.ts";
import { LeftoverSweeper, lookIntervalMs } from "./leftover-sweeper.ts";

let clock: ManualClock;
let sweeper: LeftoverSweeper;
let traces: ForeignTrace[];
let warnings: unknown[];
/** Nodes that the swarm has removed, and that it does not know. */
let removed: readonly string[];
let unknown: readonly string[];
let questions: number;

const host: SharedHost = {
  list: async () => [...traces],
  remove: async ({ taskId }) => {
    traces = traces.filter((trace) => trace.taskId !== taskId);
  },
  stopCommand: (nodeId) => `stop ${nodeId}`,
};

const manager: Parameters<LeftoverSweeper["follow"]>[0] = {
  judgeLeftovers: async ({ tasks }) => {
    questions += 1;
    const ended = tasks.filter(({ nodeId }) => removed.includes(nodeId));
    return { endedTaskIds: ended.map(({ taskId }) => taskId), unknownNodeIds: unknown };
  },
};

beforeEach(() => {
  clock = new ManualClock();
  traces = ["a", "b"].map((taskId) => ({ taskId, nodeId: `node-${taskId}`, isRunning: true }));
  warnings = [];
  removed = [];
  unknown = [];
  questions = 0;
  const log = { ...silentLogger, warn: (_: string, facts?: unknown) => void warnings.push(facts) };
  sweeper = new LeftoverSweeper({ host, clock, log });
});

const left = (): string => traces.map(({ taskId }) => taskId).join();

test("a task starts only after a removed node's orphaned containers are gone", async () => {
  removed = ["node-a"];
  sweeper.follow(manager);
  await sweeper.settled();
  expect(left()).toBe("b");
});

test("a failed removal does not let tasks start while another orphan is still stopping", async () => {
  removed = ["node-a", "node-b"];
  const remove = async (trace: ForeignTrace): Promise<void> => {
    if (trace.taskId === "a") throw new Error("the device is busy");
    await setImmediate();
    await host.remove(trace);
  };
  sweeper = new LeftoverSweeper({ host: { ...host, remove }, clock, log: silentLogger });
  sweeper.follow(manager);
  await sweeper.settled();
  expect(left()).toBe("a");
});

test("a later node removal is detected at the next task start, or else periodically", async () => {
  sweeper.follow(manager);
  await sweeper.settled();
  expect(left()).toBe("a,b");
  removed = ["node-a"];
  await sweeper.settled();
  expect(left()).toBe("b");
  removed = ["node-b"];
  clock.advance(lookIntervalMs);
  await sweeper.settled();
  expect(left()).toBe("");
});

test("a host that no other node uses needs no request and no wait", async () => {
  traces = [];
  sweeper.follow(manager);
  await sweeper.settled();
  expect(questions).toBe(0);
});

test("tasks that start concurrently share one request", async () => {
  sweeper.follow(manager);
  await Promise.all(Array.from({ length: 100 }, () => sweeper.settled()));
  expect(questions).toBe(2);
});

test("an unknown node is logged once, with the command that stops its tasks", async () => {
  unknown = ["node-b"];
  sweeper.follow(manager);
  await sweeper.settled();
  await sweeper.settled();
  expect(left()).toBe("a,b");
  expect(warnings).toEqual([{ node: "node-b", tasks: 1, command: "stop node-b" }]);
});

test("an unknown node whose tasks have exited is not logged", async () => {
  unknown = ["node-a", "node-b"];
  traces = traces.map((trace) => ({ ...trace, isRunning: trace.nodeId === "node-a" }));
  sweeper.follow(manager);
  await sweeper.settled();
  expect(warnings).toEqual([{ node: "node-a", tasks: 1, command: "stop node-a" }]);
});

test("all other nodes are logged if the manager does not implement the check", async () => {
  const refusal = new DispatcherError("unimplemented", "unknown service");
  sweeper.follow({ judgeLeftovers: () => Promise.reject(refusal) });
  await sweeper.settled();
  expect(warnings).toHaveLength(2);
  expect(left()).toBe("a,b");
});

test("without a manager tasks do not wait", async () => {
  sweeper.follow({ judgeLeftovers: () => new Promise(() => undefined) });
  sweeper.sessionLost();
  await sweeper.settled();
  expect(left()).toBe("a,b");
});
