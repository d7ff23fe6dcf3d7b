import { spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, mkdtempSync, readFileSync, rmSync, watch } from "node:fs";
import { writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { aTask } from "../../../testing/builders.ts";
import { executorContract } from "../../../testing/executor-contract.ts";
import { systemClock } from "../../base/clock.ts";
import { silentLogger } from "../../base/log.ts";
import { parseStat } from "../executor/host-process.ts";
import { ProcessExecutor } from "./process-executor.ts";

let directory: string;
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), "process-executor-"));
});
afterEach(() => {
  rmSync(directory, { recursive: true, force: true });
});

const talk =
  "trap 'echo bye; exit' TERM; echo one; echo two; echo three; echo oops >&2; sleep 1000 & wait";

describe("the process executor satisfies the contract", () => {
  for (const { name, run } of executorContract) {
    test(name, async () => {
      await run({
        open: async () => new ProcessExecutor({ directory, clock: systemClock, log: silentLogger }),
        lasting: command("sleep", "1000"),
        failing: command("sh", "-c", "exit 3"),
        finishing: command("true"),
        reading: command("sh", "-c", 'test "$(cat "$SWARMKIT_FILES/run/secrets/key")" = hush'),
        stubborn: {
          container: {
            ...command("sh", "-c", "trap '' TERM; : >../../stubborn; while :; do sleep 1; done")
              .container,
            stopGracePeriod: { seconds: 0, nanos: 1e8 },
          },
        },
        untilStubborn: () => untilExists(directory, "stubborn"),
        talking: command("sh", "-c", talk),
        impossible: { spec: { container: { image: "web:1", command: [] } }, reason: /no command/ },
      });
    });
  }
});

test("a task outlives a killed swarmd, and the next one finds its exit code", async () => {
  const task = aTask({ spec: command("sh", "-c", "read line <gate; exit 5") });
  const path = join(directory, task.id);
  const victim = spawn(process.execPath, [
    "--conditions=@swarmkit/source",
    "--input-type=module",
    "--eval",
    `
    import { systemClock } from ${JSON.stringify(new URL("../../base/clock.ts", import.meta.url))};
    import { ProcessExecutor } from ${JSON.stringify(new URL("process-executor.ts", import.meta.url))};
    const options = { directory: ${JSON.stringify(directory)}, clock: systemClock };
    const controller = new ProcessExecutor(options).controller(${JSON.stringify(task)});
    await controller.prepare();
    (await import("node:child_process")).execFileSync("mkfifo", [${JSON.stringify(join(path, "work", "gate"))}]);
    await controller.start();
    process.stdout.write("started");
    `,
  ]);
  await once(victim.stdout, "data");
  victim.kill("SIGKILL");
  await once(victim, "exit");
  const executor = new ProcessExecutor({ directory, clock: systemClock, log: silentLogger });
  const exit = executor.controller(task).wait(new AbortController().signal);
  await writeFile(join(path, "work", "gate"), "go\n");
  expect(await exit).toEqual({ exitCode: 5 });
  await executor.close();
});

test("a task whose supervisor is killed from outside leaves nothing running behind", async () => {
  const executor = new ProcessExecutor({ directory, clock: systemClock, log: silentLogger });
  const task = aTask({ spec: command("sh", "-c", ": >../../running; exec sleep 1000") });
  const controller = executor.controller(task);
  const { signal } = new AbortController();
  await controller.prepare(signal);
  await controller.start(signal);
  await untilExists(directory, "running");
  const group = (await controller.containerStatus())?.pid ?? 0;
  const [, supervisor] = readFileSync(join(directory, task.id, "process"), "utf8").split(" ");
  process.kill(Number(supervisor), "SIGKILL");
  expect(await controller.wait(signal)).toEqual({ exitCode: 137, cause: "killed" });
  expect(isRunning(group)).toBe(false);
  await executor.close();
});

test("a program is resolved in the task's environment, not in swarmd's", async () => {
  const executor = new ProcessExecutor({ directory, clock: systemClock, log: silentLogger });
  await writeFile(join(directory, "run"), "#!/bin/sh\nexit 4\n", { mode: 0o700 });
  const container = { command: ["./run"], dir: directory };
  const controller = executor.controller(aTask({ spec: { container } }));
  const { signal } = new AbortController();
  await controller.prepare(signal);
  await controller.start(signal);
  expect(await controller.wait(signal)).toEqual({ exitCode: 4 });
  await executor.close();
});

test("the node reports the host network and the compatible log drivers", async () => {
  const executor = new ProcessExecutor({ directory, clock: systemClock, log: silentLogger });
  const { engine } = await executor.describe();
  expect(engine?.plugins.map(({ type, name }) => `${type} ${name}`)).toEqual([
    "Network host",
    "Log json-file",
    "Log local",
  ]);
  await executor.close();
});

test("a missing working directory is named in the error", async () => {
  const executor = new ProcessExecutor({ directory, clock: systemClock, log: silentLogger });
  const dir = join(directory, "nowhere");
  const controller = executor.controller(
    aTask({ spec: { container: { command: ["true"], dir } } }),
  );
  await expect(controller.prepare(new AbortController().signal)).rejects.toThrow(
    `working directory not found on this node: ${dir}`,
  );
  await executor.close();
});

/** Whether a process runs; one that has ended may wait for somebody to collect it. */
function isRunning(pid: number): boolean {
  const path = `/proc/${pid}/stat`;
  return existsSync(path) && parseStat(readFileSync(path, "utf8"))?.state !== "Z";
}

async function untilExists(directory: string, name: string): Promise<void> {
  const changes = watch(directory);
  try {
    while (!existsSync(join(directory, name))) await once(changes, "change");
  } finally {
    changes.close();
    rmSync(join(directory, name), { force: true });
  }
}

function command(...words: readonly string[]): { container: object } {
  return { container: { command: words } };
}
