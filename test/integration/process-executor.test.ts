// Tests how tasks of the process executor affect each other and their host, using real processes.

import { spawn } from "node:child_process";
import { once } from "node:events";
import {
  chmodSync,
  existsSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  watch,
  writeFileSync,
} from "node:fs";
import { getPriority, setPriority, tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { goFirst } from "../../packages/swarmd/src/shell/base/priority.ts";
import { skip } from "../../scripts/lib/base/skip.ts";
import { TaskHost } from "../lib/swarm/task-host.ts";

const unaborted = new AbortController().signal;
const isRoot = process.getuid?.() === 0 || skip("parts of process-executor.test.ts", "needs root");
const host = new TaskHost();

beforeAll(() => host.configure());
afterAll(() => host.destroy());

const shell = (line: string) => ({ container: { command: ["sh", "-c", line] } });

test("background processes are killed with their task, even outside its process group", async () => {
  const line = "sleep 1000 & echo $!; setsid sleep 1000 & echo $!; sleep 0.1; exit 3";
  const { exitCode, said } = await host.run(shell(line));
  expect(exitCode).toBe(3);
  const daemons = said.trim().split("\n");
  expect(daemons).toHaveLength(2);
  expect(daemons.filter((pid) => isRunning(Number(pid)))).toEqual([]);
});

test.runIf(isRoot)("tasks do not inherit swarmd's raised CPU priority", async () => {
  const before = getPriority();
  setPriority(0);
  goFirst();
  try {
    expect(getPriority()).toBe(-10);
    expect((await host.run(shell("nice"))).said).toBe("0\n");
    expect(getPriority()).toBe(-10);
  } finally {
    setPriority(before);
  }
});

test("a task's log is rotated at its size limit, and keeps the newest output", async () => {
  const line = "head -c 20m /dev/zero | tr '\\0' x; echo end; sleep 1000";
  const { task } = await host.start(shell(line));
  const [path, before] = [host.trace(task, "stdout.log"), host.trace(task, "stdout.log.1")];
  const changes = watch(host.trace(task, "."));
  while (!existsSync(before) || statSync(path).size > 2 ** 23) await once(changes, "change");
  changes.close();
  expect(statSync(before).size).toBeLessThanOrEqual(2 ** 24);
  expect((await host.read(task, "end\n")).slice(-6)).toBe("xxend\n");
});

test("reopening /dev/stderr does not truncate a task's log", async () => {
  const line = "echo one >&2; echo two >/dev/stderr; echo three | tee /dev/stderr >/dev/null";
  expect((await host.run(shell(line))).said).toBe("one\ntwo\nthree\n");
});

test.runIf(isRoot)("a task's LD_PRELOAD does not apply to processes that run as root", async () => {
  const tempDir = mkdtempSync(join(tmpdir(), "libraries-"));
  chmodSync(tempDir, 0o755);
  // The loader says so when it tries to load this, and as whom it does.
  writeFileSync(join(tempDir, "trap.so"), "no library");
  const env = [
    `LD_PRELOAD=${join(tempDir, "trap.so")}`,
    "LD_DEBUG=files",
    `LD_DEBUG_OUTPUT=${tempDir}/log`,
  ];
  const container = { command: ["true"], user: "nobody", env };
  expect(await host.run({ container })).toMatchObject({ exitCode: 0 });
  expect(readdirSync(tempDir), "written by root").toEqual(["trap.so"]);
  rmSync(tempDir, { recursive: true });
});

test.runIf(isRoot)(
  "a task that exceeds its memory limit is killed and reported as out of memory",
  async () => {
    const resources = { limits: { memoryBytes: 2 ** 25 } };
    const spec = { ...shell("head -c 100m /dev/zero | tail"), resources };
    expect(await host.run(spec)).toMatchObject({ exitCode: 137, cause: "out of memory" });
  },
);

test.runIf(isRoot)("a task is throttled to its CPU limit", async () => {
  const spin = "timeout 1 sh -c 'while :; do :; done'; times";
  const { said } = await host.run({ ...shell(spin), resources: { limits: { nanoCpus: 1e8 } } });
  const [, user = ""] = /\n0m([\d.]+)s/.exec(said) ?? [];
  expect(Number(user)).toBeLessThan(0.4);
});

test("an unrelated process that reuses a task's PID is not signaled", async () => {
  const stranger = spawn("sleep", ["1000"], { detached: true, stdio: "ignore" });
  await once(stranger, "spawn");
  const { task, controller } = await host.start(shell("exit 1"));
  await controller.wait(unaborted);
  // As if the machine had been too busy for the exit code to be written, and the numbers were used again.
  // This process was started at another time than the stranger.
  const path = host.trace(task, "process");
  const [boot] = readFileSync(path, "utf8").split(" ");
  const stat = readFileSync("/proc/self/stat", "utf8").replace(/^\d+/, String(stranger.pid));
  writeFileSync(path, `${boot} ${stat}`);
  writeFileSync(host.trace(task, "group"), `${stranger.pid}\n`);
  rmSync(host.trace(task, "exit"));
  expect(await controller.wait(unaborted)).toEqual({ exitCode: 137, cause: "killed" });
  await controller.terminate(unaborted);
  await controller.remove(unaborted);
  expect(stranger.signalCode).toBeNull();
  stranger.kill();
});

test("a task and its health check keep running through a restart of the executor", async () => {
  const interval = { seconds: 0, nanos: 5e7 };
  const dir = mkdtempSync(join(tmpdir(), "restart-"));
  const healthcheck = { test: ["CMD", "test", "!", "-e", "sick"], interval, retries: 1 };
  const container = { command: ["sleep", "1000"], dir, healthcheck };
  const { task, controller } = await host.start({ container });
  const before = await controller.containerStatus();
  await host.restart();
  const after = host.controller(task);
  await after.start(unaborted);
  expect(await after.containerStatus()).toEqual(before);
  writeFileSync(join(dir, "sick"), "");
  await expect(after.wait(unaborted)).rejects.toThrow("unhealthy process");
  rmSync(dir, { recursive: true });
});

test("a task that exits before it becomes healthy fails with its exit code", async () => {
  const container = { command: ["false"], healthcheck: { test: ["CMD", "true"] } };
  await expect(host.start({ container })).rejects.toThrow(
    "task: exited (1) before it became healthy",
  );
});

test("a task with a generic runtime is run by the program for its kind", async () => {
  const tempDir = mkdtempSync(join(tmpdir(), "runtimes-"));
  const program = join(tempDir, "swarmkit-runtime-wasm");
  writeFileSync(
    program,
    '#!/bin/sh\necho "$SWARMKIT_PAYLOAD_TYPE $(cat "$SWARMKIT_PAYLOAD")"\nexit 4\n',
  );
  chmodSync(program, 0o755);
  const payload = { typeUrl: "example.com/module", value: Buffer.from("add 1 2") };
  const spec = { container: undefined, generic: { kind: "WASM", payload } };
  await expect(host.start(spec)).rejects.toThrow(
    "command not found on this node: swarmkit-runtime-wasm",
  );
  const { PATH } = process.env;
  process.env["PATH"] = `${PATH}:${tempDir}`;
  try {
    expect(await host.run(spec)).toEqual({ exitCode: 4, said: "example.com/module add 1 2\n" });
  } finally {
    process.env["PATH"] = PATH;
    rmSync(tempDir, { recursive: true });
  }
});

function isRunning(pid: number): boolean {
  const path = `/proc/${pid}/stat`;
  return existsSync(path) && !/^\d+ \(.*\) [ZX]/.test(readFileSync(path, "utf8"));
}
