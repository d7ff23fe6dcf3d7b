import { mkdtempSync, readdirSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { getCodec } from "@swarmkit/proto";
import { expect, onTestFinished, test } from "vitest";
import type { CallOutcome, ControllerCall } from "../../../core/agent/call.ts";
import { aTask } from "../../../testing/builders.ts";
import { systemClock } from "../../base/clock.ts";
import { type LogFields, silentLogger } from "../../base/log.ts";
import { removeFiles } from "../executor/memory-files.ts";
import { ProcessExecutor } from "../process/process-executor.ts";
import { ControllerRunner, type VolumeGuard } from "./controller-runner.ts";

const secret = getCodec("Secret").create({
  spec: { data: Buffer.from("hush-{{.Task.ID}}\n"), templating: { name: "golang" } },
});
const dependencies = {
  secrets: new Map([["s", secret]]),
  configs: new Map(),
  volumePaths: new Map(),
};
const readSecret = 'cat "$SWARMKIT_FILES/run/secrets/key"';

/** Every call gets a new runner, as if swarmd had restarted. */
function setUp(check: string, volumes?: VolumeGuard) {
  const directory = mkdtempSync(join(tmpdir(), "runner-"));
  const executor = new ProcessExecutor({ directory, clock: systemClock, log: silentLogger });
  const container = {
    command: ["sleep", "999"],
    env: ["A=of-{{.Node.Hostname}}"],
    secrets: [{ secretId: "s", file: { name: "key", mode: 0o444 } }],
    healthcheck: { test: ["CMD-SHELL", `${check}; false`], interval: { nanos: 1e6 }, retries: 1 },
  };
  const task = aTask({ id: "t1", nodeId: `runner-${process.pid}`, spec: { container } });
  const logged: LogFields[] = [];
  const note = (_: string, fields: LogFields = {}) => void logged.push(fields);
  const call = (name: ControllerCall) =>
    new Promise<CallOutcome>((resolve) =>
      new ControllerRunner({
        executor,
        volumes,
        clock: systemClock,
        describe: async () => ({ hostname: "host" }),
        log: { ...silentLogger, info: note, error: note },
        finished: (_id, _call, outcome) => resolve(outcome),
      }).run({ task, call: name, dependencies: name === "prepare" ? dependencies : undefined }),
    );
  onTestFinished(async () => {
    await call("remove");
    await executor.close();
    rmSync(directory, { recursive: true, force: true });
  });
  return { call, task, logged, directory };
}

test("a health check's output is masked with the values that the task sees, and is not kept", async () => {
  const { call, logged, directory } = setUp(`echo "$(${readSecret}) and $A" >/dev/stderr`);
  await call("prepare");
  const message = "unhealthy process: *** and ***";
  expect(await call("start")).toMatchObject({ message });
  expect(logged).toMatchObject([{ error: message }]);
  expect(readdirSync(join(directory, "t1"))).not.toContain("health");
});

test("a secret is masked where the output limit cuts it", async () => {
  const { call } = setUp(`printf '%4091s' ''; ${readSecret}`);
  await call("prepare");
  expect(await call("start")).toMatchObject({ message: "unhealthy process: ***..." });
});

test("the output is omitted if the task's secret files are gone", async () => {
  const { call, task } = setUp("echo hush-t1");
  await call("prepare");
  removeFiles(task);
  expect(await call("start")).toMatchObject({ message: expect.stringMatching(/is omitted/) });
});

test("an unexpected error is logged with its causes masked", async () => {
  const fail = () => Promise.reject(new Error("outer", { cause: new Error("inner of-host") }));
  const { call, logged } = setUp("true", {
    redirect: fail,
    prepare: fail,
    start: fail,
    stopping: async () => undefined,
    stopped: async () => undefined,
  });
  await call("prepare");
  expect(logged).toMatchObject([{ cause: { stack: expect.stringContaining("inner ***") } }]);
});
