// A replacement's container is created while its predecessor runs on the same empty volume.

import { chownSync, readdirSync, statSync } from "node:fs";
import { describe, expect, onTestFinished, test } from "vitest";
import { getCodec } from "../../packages/proto/src/index.ts";
import { toKeptSource } from "../../packages/spec/src/local-data/kept-mounts.ts";
import { joinMembers, mainRole } from "../../packages/spec/src/pods/members.ts";
import { systemClock } from "../../packages/swarmd/src/shell/base/clock.ts";
import { silentLogger } from "../../packages/swarmd/src/shell/base/log.ts";
import { DockerExecutor } from "../../packages/swarmd/src/shell/worker/docker/docker-executor.ts";
import { aNode } from "../../packages/swarmd/src/testing/builders.ts";
import { callEngine } from "../../scripts/lib/engine/engine-api.ts";
import { ensureTestImage } from "../../scripts/lib/images/test-image.ts";
import { hasEngineFor, testEngine as socketPath } from "../lib/base/test-engine.ts";
import { anEngineTask } from "../lib/specs/engine-task.ts";

const nodeId = "node-copy-up";
const signal = new AbortController().signal;
const [bare, seeded] = ["swarmkit-test:bare-volume", "swarmkit-test:seeded-volume"];
const [owned, open] = ["swarmkit-test:owned-volume", "swarmkit-test:open-volume"];
const named = [{ type: "VOLUME", source: "copy-up", target: "/data" }] as const;
const kept = toKeptSource("copy-up", "/data", true).replace("{{.Task.Slot}}", "1");

const canRun = hasEngineFor("the deferred copy-up") && process.getuid?.() === 0;
if (canRun) {
  await buildImage(bare, "mkdir /data");
  await buildImage(seeded, "mkdir /data; : >/data/seed");
  await buildImage(owned, "mkdir /data; chown 2000 /data");
  await buildImage(open, "mkdir -m 777 /data");
}

describe.runIf(canRun).each([
  ["named", "copy-up", named],
  ["kept", kept, []],
] as const)("an empty %s volume", (_, volume, mounts) => {
  test.each([
    [bare, true, ["saved"], 1000],
    [seeded, true, ["saved"], 1000],
    [seeded, false, ["seed"], 0],
  ])("before %s, with a final save: %s, has %j", async (image, saves, files, owner) => {
    const executor = new DockerExecutor({ socketPath, clock: systemClock, log: silentLogger });
    onTestFinished(() => executor.close());
    onTestFinished(() => executor.volumeEngine.removeVolume(volume));
    await executor.configure(aNode({ id: nodeId }));
    const old = executor.controller(
      aSavingTask("old", bare, mounts, saves ? ": >/data/saved" : ":"),
    );
    const task = aSavingTask("new", image, mounts, ":");
    const next = executor.controller(task);
    for (const it of [old, next]) onTestFinished(() => it.remove(signal));
    await old.prepare(signal);
    await old.start(signal);
    const directory = (await executor.volumeEngine.findVolume(volume, signal))?.Mountpoint ?? "";
    // As an entrypoint does before it drops its privileges.
    chownSync(directory, 1000, 1000);
    await next.prepare(signal);
    await old.shutdown(signal);
    // A kept volume's task starts as after a restart of swarmd.
    await (volume === kept ? executor.controller(task) : next).start(signal);
    expect([readdirSync(directory), statSync(directory).uid]).toEqual([files, owner]);
    expect(await executor.list()).toHaveLength(2);
  });
});

test.runIf(canRun).each([
  [bare, [], 1000],
  [seeded, ["seed"], 0],
  [owned, [], 2000],
  [open, [], 0],
])("%s, beside a running task, leaves %j and the owner %i", async (image, files, owner) => {
  const executor = new DockerExecutor({ socketPath, clock: systemClock, log: silentLogger });
  onTestFinished(() => executor.close());
  onTestFinished(() => executor.volumeEngine.removeVolume("copy-up"));
  await executor.configure(aNode({ id: nodeId }));
  const first = executor.controller(aSavingTask("first", bare, named, ":"));
  const second = executor.controller(aSavingTask("second", image, named, ":"));
  for (const it of [first, second]) onTestFinished(() => it.remove(signal));
  await first.prepare(signal);
  await first.start(signal);
  const directory = (await executor.volumeEngine.findVolume("copy-up", signal))?.Mountpoint ?? "";
  chownSync(directory, 1000, 1000);
  await second.prepare(signal);
  await second.start(signal);
  expect([readdirSync(directory), statSync(directory).uid]).toEqual([files, owner]);
  expect(await executor.list()).toHaveLength(2);
});

test.runIf(canRun)("the owner that an init step has set outlasts the copy-up", async () => {
  const executor = new DockerExecutor({ socketPath, clock: systemClock, log: silentLogger });
  onTestFinished(() => executor.close());
  onTestFinished(() => executor.volumeEngine.removeVolume("copy-up"));
  await executor.configure(aNode({ id: nodeId }));
  const old = executor.controller(aSavingTask("old", bare, named, ":"));
  const main = aSavingTask("pod", bare, named, ":");
  const container = { image: bare, command: ["chown", "1000", "/data"], mounts: named };
  const spec = joinMembers([
    { ...mainRole, name: "app", spec: main.spec },
    {
      ...mainRole,
      name: "own",
      kind: "PRE_START",
      parent: "app",
      spec: getCodec("TaskSpec").create({ container }),
    },
  ]);
  const next = executor.controller({ ...main, spec });
  for (const it of [old, next]) onTestFinished(() => it.remove(signal));
  await old.prepare(signal);
  await old.start(signal);
  await next.prepare(signal);
  await old.shutdown(signal);
  await next.start(signal);
  // As after a restart of swarmd.
  await executor.controller({ ...main, spec }).start(signal);
  const volume = await executor.volumeEngine.findVolume("copy-up", signal);
  expect(statSync(volume?.Mountpoint ?? "").uid).toBe(1000);
});

function aSavingTask(id: string, image: string, mounts: readonly object[], onStop: string) {
  const command = ["sh", "-c", `trap '${onStop}; exit' TERM; : >/dev/shm/up; sleep 1000 & wait`];
  const healthcheck = { test: ["CMD-SHELL", "test -e /dev/shm/up"], interval: { nanos: 1e8 } };
  return anEngineTask({
    id,
    nodeId,
    slot: 1,
    serviceAnnotations: { name: "copy-up" },
    annotations: { labels: { "swarmkit.ts.keeps-volumes": "" } },
    spec: { container: { image, command, healthcheck, mounts, user: "1000" } },
  });
}

async function buildImage(name: string, script: string): Promise<void> {
  await ensureTestImage(socketPath);
  const post = (path: string, body: object = {}) =>
    callEngine(socketPath, { method: "POST", path, body });
  const config = { Image: "swarmkit-test:latest", Cmd: ["sh", "-c", script] };
  const { Id } = JSON.parse(await post("/containers/create", config));
  await callEngine(socketPath, { method: "POST", path: `/containers/${Id}/start` });
  await post(`/containers/${Id}/wait`);
  const [repo, tag] = name.split(":");
  await post(`/commit?container=${Id}&repo=${repo}&tag=${tag}`, { Volumes: { "/data": {} } });
  await callEngine(socketPath, { method: "DELETE", path: `/containers/${Id}` });
}
