import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test } from "vitest";
import { isAlive, parseStat } from "../executor/host-process.ts";
import { TaskDirectory } from "./task-directory.ts";

let root: string;
let directory: TaskDirectory;
beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), "task-directory-"));
  directory = new TaskDirectory(root, "t1");
  directory.create(undefined);
});
afterEach(() => {
  rmSync(root, { recursive: true, force: true });
});

const bootId = readFileSync("/proc/sys/kernel/random/boot_id", "utf8").trim();
const ownStat = readFileSync("/proc/self/stat", "utf8").trim();

test("a process name may contain spaces and parentheses", () => {
  const line = `42 (a) b (c)) S 1 7 7 ${"0 ".repeat(15)}12345 0 0`;
  expect(parseStat(line)).toEqual({
    pid: 42,
    state: "S",
    groupId: 7,
    threads: 0,
    startTicks: "12345",
  });
});

test("a process that reuses a PID is not mistaken for the earlier one", () => {
  const own = parseStat(ownStat);
  if (own === undefined) throw new Error("this process is not in /proc");
  const { pid, startTicks } = own;
  expect(isAlive({ pid, startTicks, bootId })).toBe(true);
  expect(isAlive({ pid, startTicks: `${startTicks}0`, bootId })).toBe(false);
  expect(isAlive({ pid, startTicks, bootId: "another boot" })).toBe(false);
});

test("a running task has no exit status", () => {
  writeFileSync(join(directory.path, "process"), `${bootId} ${ownStat}\n`);
  expect(directory.findExit()).toBeUndefined();
});

test("a task that vanished without an exit code counts as killed", () => {
  const line = `another-boot ${ownStat}\n`;
  writeFileSync(join(directory.path, "process"), line);
  expect(directory.findExit()).toEqual({ exitCode: 137, cause: "killed" });
});

test("a partially written file is ignored", () => {
  writeFileSync(join(directory.path, "process"), `${bootId} ${ownStat}\n`);
  writeFileSync(join(directory.path, "exit"), "1");
  expect(directory.findExit()).toBeUndefined();
  writeFileSync(join(directory.path, "exit"), "12\n");
  expect(directory.findExit()).toEqual({ exitCode: 12 });
});
