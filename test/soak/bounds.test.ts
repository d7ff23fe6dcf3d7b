import { expect, test } from "vitest";
import {
  type Fault,
  type FaultKind,
  findLastDeadline,
  listOutages,
  type Victim,
} from "./bounds.ts";
import { findExcuse, floatingIp, type RequestKind } from "./requests.ts";

const [own, other] = ["192.0.2.2", "192.0.2.3"];
const web = { services: ["shop_web"] };
const db = { services: ["shop_db"] };
const redis = { services: ["shop_redis"] };

/** Lasts from second 0 to second 100. */
function toFault(kind: FaultKind, roles: Partial<Victim>): Fault {
  const idle = { address: own, services: [], isLeader: false, isCandidate: true, isHolder: false };
  return { kind, victim: { ...idle, ...roles }, startMs: 0, injectedMs: 0, repairedMs: 100_000 };
}

function isExcused(fault: Fault, kind: RequestKind, address: string, second: number): boolean {
  const startMs = second * 1000;
  const request = { kind, url: `http://${address}:8000/`, startMs, endMs: startMs + 10 };
  return findExcuse(request, listOutages(fault)) !== undefined;
}

test.each([
  ["power-off", web, "health", other, 5],
  ["power-off", { isHolder: true }, "file", floatingIp, 3],
  ["power-off", redis, "status", other, 40],
  ["power-off", { ...redis, isLeader: true }, "status", other, 60],
  ["power-off", db, "order", floatingIp, 145],
  ["partition", {}, "health", own, 115],
  ["data-path", redis, "status", other, 115],
  ["swarmd-down", web, "order", other, 20],
] as const)("%s of %j excuses %s to %s until second %i", (name, roles, kind, address, last) => {
  const verdicts = [-1, 0, last, last + 1].map((second) =>
    isExcused(toFault(name, roles), kind, address, second),
  );
  expect(verdicts).toEqual([false, true, true, false]);
});

test.each([
  ["power-off", {}, "health", other],
  ["power-off", {}, "health", floatingIp],
  ["power-off", web, "file", other],
  ["power-off", db, "health", other],
  ["power-off", redis, "order", other],
  ["swarmd-down", web, "health", own],
  ["swarmd-down", db, "order", other],
  ["task-killed", db, "health", own],
  ["engine-hung", db, "order", own],
] as const)("%s of %j does not excuse %s to %s", (name, roles, kind, address) => {
  expect(isExcused(toFault(name, roles), kind, address, 1)).toBe(false);
});

test("a restart of swarmd excuses no outage of its tasks", () => {
  const fault = { ...toFault("swarmd-down", db), repairedMs: 4000 };
  expect(isExcused(fault, "order", other, 10)).toBe(false);
  expect(isExcused({ ...fault, repairedMs: 35_000 }, "order", other, 10)).toBe(true);
});

test("a slow shutdown of the engine does not extend the holder's bound", () => {
  const fault = { ...toFault("engine-stopped", { isHolder: true }), injectedMs: 15_000 };
  expect([5, 6].map((second) => isExcused(fault, "file", floatingIp, second))).toEqual([
    true,
    false,
  ]);
});

test("the last deadline ignores the bounds that wait for the repair", () => {
  const services = ["shop_web", "shop_redis", "shop_db"];
  expect(findLastDeadline(toFault("power-off", { services }))).toBe(40_000);
  expect(findLastDeadline(toFault("disk-hung", { services }))).toBe(0);
});
