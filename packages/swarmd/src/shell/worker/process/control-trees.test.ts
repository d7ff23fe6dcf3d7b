import { expect, test } from "vitest";
import { canHoldTasks, findUnitGroup } from "./control-trees.ts";

const all = { version: 2, controllers: ["cpu", "memory", "pids"] } as const;
const path = "/system.slice/swarmd.service";

test("the cgroup of swarmd's unit is found in every systemd layout", () => {
  const unit = { unit: "swarmd.service", path, isAbove: false };
  expect(findUnitGroup(`0::${path}\n`)).toEqual(unit);
  expect(findUnitGroup(`0::${path}/swarmd\n`)).toEqual({ ...unit, isAbove: true });
  expect(findUnitGroup(`3:cpu,cpuacct:/\n1:name=systemd:${path}\n0::/\n`)).toEqual(unit);
});

test("a process outside a systemd service has no unit cgroup", () => {
  expect(findUnitGroup("0::/user.slice/session-3.scope\n")).toBeUndefined();
  expect(findUnitGroup("0::/\n")).toBeUndefined();
  expect(findUnitGroup("")).toBeUndefined();
});

test("with cgroup v2, a cgroup that limits its children must not contain swarmd", () => {
  const own = { unit: "swarmd.service", path, isAbove: false };
  expect(canHoldTasks(all, own)).toBe(false);
  expect(canHoldTasks(all, { ...own, isAbove: true })).toBe(true);
  expect(canHoldTasks({ version: 2, controllers: [] }, own)).toBe(true);
  expect(canHoldTasks({ version: 1, controllers: ["cpu"] }, own)).toBe(true);
});
