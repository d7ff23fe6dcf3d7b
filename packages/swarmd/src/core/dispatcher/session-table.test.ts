import { expect, test } from "vitest";
import { createIdSource } from "../lib/ids.ts";
import { createPrng } from "../lib/prng.ts";
import { SessionTable } from "./session-table.ts";

const periodMs = 5000;
const nodeIds = Array.from({ length: 4700 }, (_, index) => `node-${index}`);

function aTable(): SessionTable {
  const prng = createPrng(1);
  return new SessionTable({ ids: createIdSource(prng), prng });
}

test("the grace period after a leader change covers the registration of thousands of nodes", () => {
  const table = aTable();
  table.awaitNodes(nodeIds, periodMs, 0);
  expect(table.nextDeadline()).toBe(47_000);
  expect(table.takeExpired(47_000, periodMs)).toHaveLength(4700);
});

test("no node expires while others are still reconnecting to the new leader", () => {
  const table = aTable();
  table.awaitNodes(nodeIds, periodMs, 0);
  for (const nodeId of nodeIds.slice(0, 4000)) table.register(nodeId, 46_000);
  for (const nodeId of nodeIds.slice(0, 4000)) table.recordHeartbeat(nodeId, periodMs, 46_000);
  expect(table.takeExpired(47_000, periodMs)).toEqual([]);
  expect(table.nextDeadline()).toBe(56_000);
  expect(table.takeExpired(56_000, periodMs)).toHaveLength(700);
});

test("the grace period allows for reconnect back-off, however short the heartbeat period", () => {
  const table = aTable();
  table.awaitNodes(["node-1"], 1000, 0);
  expect(table.takeExpired(9999, 1000)).toEqual([]);
  expect(table.takeExpired(10_000, 1000)).toEqual(["node-1"]);
});

test("heartbeats of thousands of nodes are limited to 400 per second in total", () => {
  const table = aTable();
  for (const nodeId of nodeIds) table.register(nodeId, 0);
  const periods = nodeIds.map((nodeId) => table.recordHeartbeat(nodeId, periodMs, 0));
  expect(periods.reduce((sum, period) => sum + 1000 / period, 0)).toBeCloseTo(400, -1);
  expect(table.takeExpired(26_000, periodMs)).toEqual([]);
});

test("heartbeats are aligned in groups, so that a manager wakes once per group", () => {
  const table = aTable();
  for (const nodeId of nodeIds) table.register(nodeId, 0);
  const beats = nodeIds.map((nodeId, now) => now + table.recordHeartbeat(nodeId, periodMs, now));
  expect(new Set(beats.map((at) => at % 100))).toEqual(new Set([0]));
  expect(Math.max(...beats) - Math.min(...beats)).toBeGreaterThan(5000);
});

test("in a large swarm a disconnected node expires after the usual three periods", () => {
  const table = aTable();
  for (const nodeId of nodeIds) table.register(nodeId, 0);
  for (const nodeId of nodeIds) table.recordHeartbeat(nodeId, periodMs, 0);
  table.connectionLost("node-7", periodMs, 1000);
  expect(table.takeExpired(15_999, periodMs)).toEqual([]);
  expect(table.takeExpired(16_000, periodMs)).toEqual(["node-7"]);
});

test("the first node to reach a new leader gets the large-swarm period, and survives a disconnect", () => {
  const table = aTable();
  table.awaitNodes(nodeIds, periodMs, 0);
  table.register("node-7", 0);
  expect(table.recordHeartbeat("node-7", periodMs, 0)).toBeGreaterThan(11_000);
  table.connectionLost("node-7", periodMs, 1000);
  expect(table.takeExpired(30_000, periodMs)).toEqual([]);
});

test("a lengthened heartbeat period extends the timeout, also after another manager stall", () => {
  const table = aTable();
  for (const nodeId of nodeIds) table.register(nodeId, 0);
  let beatAt = 0;
  let nextBeatMs = table.recordHeartbeat("node-1", periodMs, beatAt);
  for (const _ of [1, 2, 3]) {
    const now = (table.nextDeadline() ?? 0) + 3000;
    beatAt = now - 10;
    nextBeatMs = table.recordHeartbeat("node-1", periodMs, beatAt);
    expect(table.takeExpired(now, periodMs)).toEqual([]);
  }
  expect(nextBeatMs).toBeGreaterThan(40_000);
  const wakeAt = (): number => table.nextDeadline() ?? Number.POSITIVE_INFINITY;
  while (wakeAt() <= beatAt + nextBeatMs) expect(table.takeExpired(wakeAt(), periodMs)).toEqual([]);
});
