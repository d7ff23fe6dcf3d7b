import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test } from "vitest";
import { ControlGroup } from "./control-group.ts";
import type { ControlTree } from "./control-trees.ts";

const limits = { nanoCpus: 15e8, memoryBytes: 2 ** 26, pids: 50 };

// Directories in the place of the kernel's: they keep what is written. Real groups are tested with real tasks.
let root: string;
beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), "control-group-"));
});
afterEach(() => rmSync(root, { recursive: true }));

function aTree(name: string, version: 1 | 2, controllers: ControlTree["controllers"]): ControlTree {
  const path = join(root, name);
  mkdirSync(path);
  return { path, version, controllers };
}

const read = (...path: readonly string[]): string => readFileSync(join(root, ...path), "utf8");

test("the unified cgroup v2 hierarchy enforces every limit", () => {
  new ControlGroup("g", [aTree("all", 2, ["cpu", "memory", "pids"])]).create(limits);
  expect(read("all", "g", "memory.max")).toBe(String(2 ** 26));
  expect(read("all", "g", "cpu.max")).toBe("150000 100000");
  expect(read("all", "g", "pids.max")).toBe("50");
  expect(read("all", "cgroup.subtree_control")).toBe("+pids");
});

test("with cgroup v1, only the needed hierarchies are used", () => {
  const trees = [aTree("unified", 2, []), aTree("cpu", 1, ["cpu"]), aTree("memory", 1, ["memory"])];
  const group = new ControlGroup("g", trees);
  group.create({ nanoCpus: 1e6, memoryBytes: 0, pids: 0 });
  expect(read("cpu", "g", "cpu.cfs_period_us")).toBe("1000000");
  expect(read("cpu", "g", "cpu.cfs_quota_us")).toBe("1000");
  expect(group.entrances).toEqual(
    ["unified", "cpu"].map((tree) => join(root, tree, "g/cgroup.procs")),
  );
});

test("a limit that the host cannot enforce is rejected with advice", () => {
  const group = new ControlGroup("g", [aTree("cpu", 1, ["cpu"])]);
  expect(() => group.create(limits)).toThrow("a memory limit cannot be enforced on this node: run");
  expect(() => new ControlGroup("g", []).create({ ...limits, memoryBytes: 0 })).toThrow(
    "a CPU limit",
  );
  new ControlGroup("g", []).create({ nanoCpus: 0, memoryBytes: 0, pids: 0 });
});

test("a cgroup reports when it has run out of memory", () => {
  const group = new ControlGroup("g", [aTree("all", 2, [])]);
  group.create({ nanoCpus: 0, memoryBytes: 0, pids: 0 });
  expect(group.hasRunOutOfMemory).toBe(false);
  writeFileSync(join(root, "all/g/memory.events"), "oom 1\noom_kill 0\n");
  expect(group.hasRunOutOfMemory).toBe(false);
  writeFileSync(join(root, "all/g/memory.events"), "oom 1\noom_kill 2\n");
  expect(group.hasRunOutOfMemory).toBe(true);
});

test("limits that the host has reset are reapplied to the existing cgroup", () => {
  const old = aTree("old", 2, ["cpu", "memory", "pids"]);
  new ControlGroup("g", [old]).create(limits);
  const moved = { ...aTree("new", 2, old.controllers), otherPath: old.path };
  const group = new ControlGroup("g", [moved]);
  writeFileSync(join(old.path, "g/cgroup.procs"), "77");
  expect(group.restore(limits)).toEqual([]);
  // The kernel has the file anew, without a limit, or not at all.
  writeFileSync(join(old.path, "g/cpu.max"), "max 100000\n");
  rmSync(join(old.path, "g/memory.max"));
  expect(group.restore(limits)).toEqual(["a memory limit", "a CPU limit"]);
  expect(read("old", "g", "cpu.max")).toBe("150000 100000");
  expect(group.restore(limits)).toEqual([]);
});

test("processes that the host has moved out of a cgroup are moved back", () => {
  const trees = [aTree("memory", 1, ["memory"]), aTree("cpu", 1, ["cpu"])];
  const group = new ControlGroup("g", trees);
  group.create({ ...limits, pids: 0 });
  writeFileSync(join(root, "memory/g/cgroup.procs"), "77\n");
  expect(group.restore({ ...limits, pids: 0 })).toEqual(["a CPU limit"]);
  expect(read("cpu", "g", "cgroup.procs")).toBe("77");
  expect(group.restore({ ...limits, pids: 0 })).toEqual([]);
});

test("an earlier swarmd's task is found in its old cgroup path, and a new task uses the new path", () => {
  const old = aTree("old", 2, []);
  const none = { nanoCpus: 0, memoryBytes: 0, pids: 0 };
  new ControlGroup("g", [old]).create(none);
  const trees = [{ ...aTree("new", 2, []), otherPath: old.path }];
  expect(new ControlGroup("g", trees).entrances).toEqual([join(old.path, "g/cgroup.procs")]);
  new ControlGroup("g", trees).create(none);
  expect(new ControlGroup("g", trees).entrances).toEqual([join(root, "new/g/cgroup.procs")]);
  expect(new ControlGroup("g", trees).remove()).toBe(true);
  expect(readdirSync(old.path)).toEqual([]);
});
