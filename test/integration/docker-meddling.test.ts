// Tests changes that users and the kernel make to task containers without the agent's knowledge. The engine and the
// agent are real, and only the manager is a fake.

import { once } from "node:events";
import { readdirSync, readFileSync, statSync } from "node:fs";
import { get } from "node:http";
import { join } from "node:path";
import { buffer } from "node:stream/consumers";
import { afterEach, beforeAll, beforeEach, describe, expect, onTestFinished, test } from "vitest";
import type { DeepPartial, TaskSpec } from "../../packages/proto/gen/types.ts";
import { readDisplacement } from "../../packages/spec/src/local-data/operations.ts";
import { packTar } from "../../packages/swarmctl/src/local/tar.ts";
import {
  findOwnFiles,
  keepOwnFiles,
} from "../../packages/swarmd/src/shell/worker/docker/adoption/own-files.ts";
import { Engine } from "../../packages/swarmd/src/shell/worker/docker/engine.ts";
import { hostDisk } from "../../packages/swarmd/src/shell/worker/local-data/host-disk.ts";
import { locateSubpath } from "../../packages/swarmd/src/shell/worker/local-data/host-paths.ts";
import { keepFiles } from "../../packages/swarmd/src/shell/worker/local-data/keep-files.ts";
import { callEngine } from "../../scripts/lib/engine/engine-api.ts";
import { ensureTestImage } from "../../scripts/lib/images/test-image.ts";
import { hasEngineFor, testEngine } from "../lib/base/test-engine.ts";
import { ExecutorAgent } from "../lib/swarm/executor-agent.ts";

const title = "a task's container";
const lasting = "trap 'exit 143' TERM; while :; do sleep 1000 & wait; done";

let agent: ExecutorAgent;

describe.runIf(hasEngineFor(title))(title, () => {
  beforeAll(async () => {
    await ensureTestImage(testEngine);
  });
  beforeEach(async () => {
    agent = await ExecutorAgent.onEngine(testEngine);
  });
  afterEach(() => agent.leave());

  test("that is restarted manually fails its task and is stopped", async () => {
    const id = await run("restarted", lasting);
    await meddle(`${id}/restart`);
    await agent.dispatcher.reported("restarted", "FAILED");
    await untilState(id, "exited");
    // Also when it was long ended.
    await meddle(`${id}/start`);
    await untilState(id, "exited");
  });

  test("that is renamed and paused is still removed with its task", async () => {
    const id = await run("renamed", lasting);
    await meddle(`${id}/rename?name=renamed-${process.pid}`);
    await meddle(`${id}/pause`);
    agent.unassign("renamed");
    await untilState(id, undefined);
  });

  test("that is removed or killed fails its task with the reason", async () => {
    const [removed, killed] = [await run("removed", lasting), await run("killed", lasting)];
    await meddle(`${killed}/kill`);
    expect(await agent.dispatcher.reported("killed", "FAILED")).toMatchObject({
      err: "task: non-zero exit (137)",
    });
    await callEngine(testEngine, { method: "DELETE", path: `/containers/${removed}?force=1` });
    const { err } = await agent.dispatcher.reported("removed", "FAILED");
    expect(err).toMatch(
      /^the task's container web\.1\.removed was removed|^task: non-zero exit \(137\)/,
    );
  });

  test("that becomes unhealthy is stopped, and its task fails with the health check's output", async () => {
    const healthcheck = {
      // Healthy once, never again.
      test: ["CMD-SHELL", "test ! -e /tmp/seen && : >/tmp/seen || { echo sick; false; }"],
      interval: { seconds: 0, nanos: 1e8 },
      retries: 1,
    };
    agent.assign("sick", { container: { ...shell(lasting).container, healthcheck } });
    const { err, container } = await agent.dispatcher.reported("sick", "FAILED");
    expect(err).toBe("unhealthy container: sick");
    await untilState(container?.containerId ?? "", "exited");
  });

  test("that runs out of memory or lacks its executable fails its task with the cause", async () => {
    const resources = { limits: { memoryBytes: 2 ** 23 } };
    // containerd watches for OOM kills only once the container has started, and the engine ignores one that it learns
    // of after the exit. The task therefore waits for a file before each step.
    const until = (file: string) => `until [ -e /tmp/${file} ]; do sleep 0.1; done`;
    const script = `${until("go")}; tail /dev/zero; code=$?; ${until("exit")}; exit $code`;
    agent.assign("greedy", { ...shell(script), resources });
    const { container } = await agent.dispatcher.reported("greedy", "RUNNING");
    const containerId = container?.containerId;
    const create = (file: string) => {
      const body = packTar([{ type: "file", path: file, data: Buffer.alloc(0) }]);
      const path = `/containers/${containerId}/archive?path=/tmp`;
      return callEngine(testEngine, { method: "PUT", path, body });
    };
    const filters = encodeURIComponent(
      JSON.stringify({ container: [containerId], event: ["oom"] }),
    );
    const request = get({ socketPath: testEngine, path: `/events?since=1&filters=${filters}` });
    const [events] = await once(request, "response");
    const killed = once(events, "data");
    await create("go");
    await killed;
    events.destroy();
    await create("exit");
    agent.assign("lost", { container: { image, command: ["no-such-program"] } });
    expect((await agent.dispatcher.reported("greedy", "FAILED")).err).toBe(
      "task: non-zero exit (137): out of memory",
    );
    expect((await agent.dispatcher.reported("lost", "FAILED")).err).toBe(
      'starting container failed: exec: "no-such-program": executable file not found in $PATH',
    );
  });
});

const image = "swarmkit-test:latest";

function shell(script: string): DeepPartial<TaskSpec> {
  return { container: { image, command: ["sh", "-c", script] } };
}

/** Assigns a task and waits until it runs; its container's id. */
async function run(id: string, script: string): Promise<string> {
  agent.assign(id, shell(script));
  const { container } = await agent.dispatcher.reported(id, "RUNNING");
  return container?.containerId ?? "";
}

async function meddle(path: string): Promise<void> {
  await callEngine(testEngine, { method: "POST", path: `/containers/${path}` });
}

/** Waits until a container is in a state; undefined is gone. */
async function untilState(id: string, state: string | undefined): Promise<void> {
  const filters = encodeURIComponent(JSON.stringify({ id: [id] }));
  const call = { method: "GET", path: `/containers/json?all=1&filters=${filters}` } as const;
  const readState = async (): Promise<string | undefined> =>
    JSON.parse(await callEngine(testEngine, call))[0]?.State;
  await expect.poll(readState, { timeout: 20_000 }).toBe(state);
}

const keeping = "a container's own files are measured and kept, with their owners";
const writesOwnFiles = [
  "mkdir -p /app/db /tmp /etc",
  "echo rows >'/app/db/-*a'",
  "ln -s /etc /app/link",
  "chown -R 7 /app/db",
  "echo mounted >/app/uploads/a",
  "echo noise >/tmp/a",
  "echo a=1 >/etc/a.conf",
].join(" && ");

test.runIf(hasEngineFor(keeping))(keeping, async () => {
  await ensureTestImage(testEngine);
  const engine = new Engine(testEngine);
  const { signal } = new AbortController();
  const id = await engine.createContainer({
    Image: "swarmkit-test:latest",
    Cmd: ["sh", "-c", writesOwnFiles],
    Labels: { "com.docker.compose.service": "own-files" },
    Volumes: { "/app/uploads": {} },
    HostConfig: { NetworkMode: "none" },
  });
  onTestFinished(async () => {
    await engine.removeContainer(id);
    for (const name of await engine.listVolumes("shop_own-files")) await engine.removeVolume(name);
    engine.close();
  });
  await engine.startContainer(id, signal);
  await callEngine(testEngine, { method: "POST", path: `/containers/${id}/wait` });
  const [container] = await engine.listContainers(["com.docker.compose.service=own-files"]);
  expect(await findOwnFiles(engine, container)).toMatchObject([
    { path: "/app", bytesMin: 5, isData: true },
    { path: "/etc", bytesMin: 4, isData: false },
  ]);

  const kept = await keepOwnFiles({ engine, keepFiles, signal }, "shop", container);
  expect(await keepOwnFiles({ engine, keepFiles, signal }, "shop", container)).toEqual(kept);
  expect(kept.map(({ copyOf }) => copyOf)).toEqual(["shop_own-files:/app", "shop_own-files:/etc"]);
  const { Labels, Mountpoint } = await engine.findVolume(kept[0].name, signal);
  expect(readDisplacement(Labels)).toMatchObject({ copyOf: kept[0].copyOf, reason: "adoption" });
  expect([readdirSync(Mountpoint), readdirSync(join(Mountpoint, "app")).sort()]).toEqual([
    ["app"],
    ["db", "link"],
  ]);
  expect(readFileSync(join(Mountpoint, "app/db/-*a"), "utf8")).toBe("rows\n");
  expect(statSync(join(Mountpoint, "app/db")).uid).toBe(7);

  const place = await locateSubpath(hostDisk, Mountpoint, "/app/db");
  expect(String(await buffer(hostDisk.pack(place, { query: {}, signal })))).toContain("./-*a");
  await expect(locateSubpath(hostDisk, Mountpoint, "/app/link")).rejects.toThrow("no directory");
});
