import { getCodec } from "@swarmkit/proto";
import type { Task } from "@swarmkit/proto/types";
import { taskMarkers } from "@swarmkit/spec/labels";
import { redisExit } from "@swarmkit/spec/redis";
import { expect, test } from "vitest";
import { systemClock } from "../../../base/clock.ts";
import { silentLogger } from "../../../base/log.ts";
import { ControllerRunner } from "../../agent/controller-runner.ts";
import type { Executor } from "../../executor/port.ts";
import { UnsavedData } from "../../local-data/unsaved-data.ts";
import type { Engine } from "../engine.ts";
import { RedisServers } from "./redis-servers.ts";

const { signal } = new AbortController();
const mounts = [{ type: "VOLUME", source: "keys", target: "/data" }] as const;
const running = getCodec("Task").create({
  id: "task",
  annotations: { labels: { [taskMarkers.keepsVolumes]: "" } },
  spec: { container: { image: "mycache", mounts } },
  status: { state: "RUNNING" },
  desiredState: "SHUTDOWN",
});

/** The container runs Redis behind a shell, and the command to save exits with the code. */
function serversWith(ExitCode: number, steps: string[] = []): RedisServers {
  const Mounts = [{ Destination: "/data", RW: true }];
  const engine = {
    listContainers: async () => [{ Command: "start", Image: "mycache", Mounts, State: "running" }],
    listProcesses: async () => ({ Processes: [["sh start"], ["redis-server *:6379"]] }),
    createExec: async () => "exec",
    runExec: async () => void steps.push("save"),
    findExec: async () => ({ ExitCode }),
  };
  return new RedisServers({ clock: systemClock, engine: engine as unknown as Engine });
}

test.each(["SHUTDOWN", "REMOVE"] as const)("a failed save holds a %s", async (desiredState) => {
  const saving = serversWith(redisExit.failed).save({ ...running, desiredState }, signal);
  const refusal = { retryable: true, message: expect.stringContaining("cannot save its keys") };
  await expect(saving).rejects.toMatchObject(refusal);
});

test.each<[number, Partial<Task>]>([
  [0, {}],
  [redisExit.unreachable, {}],
  [redisExit.failed, { desiredState: "RUNNING" }],
  [redisExit.failed, { annotations: { ...running.annotations, labels: {} } }],
])("after exit code %i, a task with %j stops", async (code, changes) => {
  await expect(serversWith(code).save({ ...running, ...changes }, signal)).resolves.toBeUndefined();
});

test.each([0, redisExit.failed])("a deleted task is told to save once (%i)", async (code) => {
  const steps: string[] = [];
  const servers = serversWith(code, steps);
  const controller = {
    save: servers.save.bind(servers),
    remove: async () => void steps.push("remove"),
  };
  const outcome = await new Promise((resolve) =>
    new ControllerRunner({
      executor: { controller: () => controller } as unknown as Executor,
      describe: async () => ({ hostname: "host" }),
      clock: systemClock,
      log: silentLogger,
      finished: (_id, _call, it) => resolve(it),
    }).run({ task: { ...running, desiredState: "RUNNING" }, call: "remove" }),
  );
  expect([outcome, steps]).toMatchObject([{ type: "done" }, ["save", "remove"]]);
});

test.each([
  [0, true],
  [redisExit.hasNoSnapshots, false],
])("after exit code %i, whether the empty volume is in use is %s", async (code, isUsed) => {
  const unsaved = new UnsavedData(() => [running]);
  const { promise: exit } = Promise.withResolvers();
  await unsaved.watch(running, exit, (own) => serversWith(code).findUnsaved(running, own));
  expect(unsaved.list().has("keys")).toBe(isUsed);
});
