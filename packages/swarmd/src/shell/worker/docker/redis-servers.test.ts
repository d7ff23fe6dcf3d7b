import { getCodec } from "@swarmkit/proto";
import type { Task } from "@swarmkit/proto/types";
import { taskMarkers } from "@swarmkit/spec/labels";
import { redisExit } from "@swarmkit/spec/redis";
import { expect, test } from "vitest";
import { systemClock } from "../../base/clock.ts";
import { UnsavedData } from "../local-data/unsaved-data.ts";
import type { Engine } from "./engine.ts";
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

const lostLabels = { ...running.annotations.labels, [taskMarkers.lost]: "true" };

/** The container runs Redis behind a shell, and the command to save exits with the code. */
function serversWith(ExitCode: number): RedisServers {
  const Mounts = [{ Destination: "/data", RW: true }];
  const engine = {
    listContainers: async () => [{ Command: "start", Image: "mycache", Mounts, State: "running" }],
    listProcesses: async () => ({ Processes: [["sh start"], ["redis-server *:6379"]] }),
    createExec: async () => "exec",
    runExec: async () => undefined,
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
  [redisExit.failed, { annotations: { ...running.annotations, labels: lostLabels } }],
  [redisExit.failed, { desiredState: "RUNNING" }],
  [redisExit.failed, { annotations: { ...running.annotations, labels: {} } }],
])("after exit code %i, a task with %j stops", async (code, changes) => {
  await expect(serversWith(code).save({ ...running, ...changes }, signal)).resolves.toBeUndefined();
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
