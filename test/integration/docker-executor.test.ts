import { once } from "node:events";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { createConnection, createServer, type Server, type Socket } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, describe, expect, onTestFinished, test } from "vitest";
import type { Task } from "../../packages/proto/gen/types.ts";
import { getCodec } from "../../packages/proto/src/index.ts";
import { otherMarkers } from "../../packages/spec/src/labels.ts";
import {
  toAnonymousMount,
  toKeptSource,
  withTakeoverOf,
} from "../../packages/spec/src/local-data/kept-mounts.ts";
import { joinMembers, mainRole } from "../../packages/spec/src/pods/members.ts";
import { systemClock } from "../../packages/swarmd/src/shell/base/clock.ts";
import { silentLogger } from "../../packages/swarmd/src/shell/base/log.ts";
import { DockerExecutor } from "../../packages/swarmd/src/shell/worker/docker/docker-executor.ts";
import type { Controller } from "../../packages/swarmd/src/shell/worker/executor/port.ts";
import { activate } from "../../packages/swarmd/src/shell/worker/local-data/activation.ts";
import { hostDisk } from "../../packages/swarmd/src/shell/worker/local-data/host-disk.ts";
import { LocalVolumes } from "../../packages/swarmd/src/shell/worker/local-data/local-volumes.ts";
import { createNodeVolumes } from "../../packages/swarmd/src/shell/worker/local-data/node-volumes.ts";
import { aNode } from "../../packages/swarmd/src/testing/builders.ts";
import { executorContract } from "../../packages/swarmd/src/testing/executor-contract.ts";
import { callEngine } from "../../scripts/lib/engine/engine-api.ts";
import { ensureTestImage } from "../../scripts/lib/images/test-image.ts";
import { listHostPorts } from "../lib/base/host-ports.ts";
import { hasEngineFor } from "../lib/base/test-engine.ts";
import { anEngineTask } from "../lib/specs/engine-task.ts";

const { SWARMKIT_TEST_ENGINE: socketPath = "" } = process.env;
const image = "swarmkit-test:latest";
const nodeId = "node-docker-test";
/** A task's own volumes are recognized by the length of its IDs. */
const longNodeId = "node".padEnd(25, "0");
const unaborted = new AbortController().signal;

if (hasEngineFor("the Docker executor")) {
  await ensureTestImage(socketPath);
}

const opened: DockerExecutor[] = [];

async function open(): Promise<DockerExecutor> {
  const executor = new DockerExecutor({ socketPath, clock: systemClock, log: silentLogger });
  opened.push(executor);
  await executor.configure(aNode({ id: nodeId }));
  return executor;
}

afterAll(async () => {
  for (const executor of opened) await executor.close();
});

describe.runIf(socketPath !== "")("the Docker executor meets the executor contract", () => {
  for (const { name, run } of executorContract) {
    test(name, async () => {
      await run({
        open,
        lasting: shell("trap 'exit 143' TERM; sleep 1000 & wait"),
        failing: shell("exit 3"),
        finishing: shell("exit 0"),
        reading: shell('test "$(cat /run/secrets/key)" = hush'),
        stubborn: {
          container: {
            ...shell("trap '' TERM; : >/tmp/stubborn; while :; do sleep 1; done").container,
            // The start waits for it, so the stop comes when it is ignored.
            healthcheck: {
              test: ["CMD-SHELL", "test -e /tmp/stubborn"],
              interval: { seconds: 0, nanos: 1e8 },
            },
            stopGracePeriod: { seconds: 0, nanos: 1e8 },
          },
        },
        talking: shell(
          "trap 'echo bye; exit' TERM; echo one; echo two; echo three; echo oops >&2; sleep 1000 & wait",
        ),
        impossible: {
          spec: { container: { image: "swarmkit.invalid/no-such-image:1" } },
          reason: /No such image: swarmkit\.invalid\/no-such-image:1/,
        },
      });
    });
  }
});

describe.runIf(socketPath !== "")("the Docker executor", () => {
  test("start succeeds when the container becomes healthy, and fails when it is unhealthy", async () => {
    const executor = await open();
    const check = (command: string): object => ({
      container: {
        ...shell("trap 'exit 143' TERM; sleep 1000 & wait").container,
        healthcheck: {
          test: ["CMD-SHELL", command],
          interval: { seconds: 0, nanos: 1e8 },
          retries: 1,
        },
      },
    });
    const good = executor.controller(
      anEngineTask({ id: "health-good", nodeId, spec: check("true") }),
    );
    const bad = executor.controller(
      anEngineTask({ id: "health-bad", nodeId, spec: check("echo sick; false") }),
    );
    try {
      await good.prepare(unaborted);
      await good.start(unaborted);
      await bad.prepare(unaborted);
      await expect(bad.start(unaborted)).rejects.toThrow("unhealthy container: sick");
    } finally {
      await good.remove(unaborted);
      await bad.remove(unaborted);
    }
  });

  test("reports the host port that the engine assigns to a container with resource limits", async () => {
    const task = anEngineTask({
      id: "fields",
      nodeId,
      spec: {
        ...shell("trap 'exit 143' TERM; sleep 1000 & wait"),
        resources: { limits: { nanoCpus: 5e8, memoryBytes: 64 * 2 ** 20 } },
      },
      endpoint: { ports: [{ protocol: "TCP", targetPort: 80, publishMode: "HOST" }] },
    });
    const controller = (await open()).controller(task);
    try {
      await controller.prepare(unaborted);
      await controller.start(unaborted);
      const ports = await listHostPorts(socketPath, controller, 80);
      expect(ports).not.toEqual([]);
      expect(await controller.portStatus()).toMatchObject({ ports });
    } finally {
      await controller.remove(unaborted);
    }
  });

  test.runIf(process.getuid?.() === 0)(
    "sets the owner and mode of files, even with a read-only root and a non-root user",
    async () => {
      const executor = await open();
      const script = `
        test "$(stat -c %u:%g:%a /run/secrets/own)" = 1000:33:400 &&
        test "$(cat /run/secrets/own /etc/app/site.conf)" = hushhush &&
        ! cat /run/secrets/other && ! echo x >/etc/app/site.conf`;
      const container = { ...shell(script).container, user: "1000", readOnly: true };
      const tmpfs = { type: "TMPFS" as const, target: "/run" };
      const task = anEngineTask({
        id: "owned",
        nodeId,
        spec: { container: { ...container, mounts: [tmpfs] } },
      });
      const controller = executor.controller(task);
      const file = { data: Buffer.from("hush"), uid: 0, gid: 0, mode: 0o444 };
      try {
        await controller.prepare(unaborted, [
          { ...file, path: "/run/secrets/own", uid: 1000, gid: 33, mode: 0o400 },
          { ...file, path: "/run/secrets/other", mode: 0o400 },
          { ...file, path: "/etc/app/site.conf" },
        ]);
        await controller.start(unaborted);
        expect(await controller.wait(unaborted)).toEqual({ exitCode: 0 });
      } finally {
        await controller.remove(unaborted);
      }
    },
  );

  test("rejects a task whose container name is taken, and leaves the other container running", async () => {
    const executor = await open();
    const task = lastingTask("owner", "taken");
    const owner = executor.controller(task);
    const other = executor.controller(lastingTask("other", "taken"));
    try {
      await owner.prepare(unaborted);
      await owner.start(unaborted);
      await expect(other.prepare(unaborted)).rejects.toThrow("named taken already exists");
      await other.remove(unaborted);
      expect(await executor.list()).toEqual([{ taskId: task.id, isRunning: true }]);
    } finally {
      await owner.remove(unaborted);
    }
  });
});

describe.runIf(socketPath !== "")("the Docker executor and its engine", () => {
  test("a task's anonymous volumes are removed even if its container is already gone", testVolumes);
  test("a pod's anonymous volumes reach its next tasks, and then a named volume", testKeptVolumes);
  test("a staging volume survives a prune, and goes with its keeper", testStagingGuard);
  test("a new task is rejected if its volume exists with different options", testVolumeOptions);

  test("an engine outage fails no task, and an exit during the outage is reported afterward", async () => {
    const proxy = await EngineProxy.open();
    const executor = new DockerExecutor({
      socketPath: proxy.socketPath,
      clock: systemClock,
      log: silentLogger,
    });
    const direct = (await open()).controller(lastingTask("outage"));
    try {
      const controller = executor.controller(lastingTask("outage"));
      await controller.prepare(unaborted);
      await controller.start(unaborted);
      const exit = controller.wait(unaborted);
      await proxy.goAway();
      await expect(controller.shutdown(unaborted)).rejects.toMatchObject({ retryable: true });
      await direct.shutdown(unaborted);
      await proxy.comeBack();
      expect((await exit).exitCode).toBe(143);
    } finally {
      await direct.remove(unaborted);
      await executor.close();
      await proxy.close();
    }
  });

  test("a missing engine causes a retryable error that names the socket", async () => {
    const executor = new DockerExecutor({
      socketPath: "/nonexistent/docker.sock",
      clock: systemClock,
      log: silentLogger,
    });
    await expect(executor.describe()).rejects.toMatchObject({
      code: "unavailable",
      retryable: true,
      message: expect.stringContaining("/nonexistent/docker.sock"),
    });
    await executor.close();
  });
});

async function testVolumes(): Promise<void> {
  const executor = await open();
  const name = "swarmkit-test:declares";
  await ensureTestImage(socketPath, name, ["VOLUME /data /kept/"]);
  const mounts = [
    { type: "VOLUME", target: "/nameless" },
    { type: "VOLUME", source: "kept", target: "/kept" },
  ] as const;
  const spec = { container: { image: name, mounts } };
  const known = executor.controller(anEngineTask({ id: "known", nodeId, spec }));
  const forgotten = anEngineTask({ id: "forgotten", nodeId, spec });
  for (const controller of [known, executor.controller(forgotten)]) {
    await controller.prepare(unaborted);
    // An engine that is killed while it removes a container with its volumes may come to the same.
    const id = (await controller.containerStatus())?.containerId;
    await callEngine(socketPath, { method: "DELETE", path: `/containers/${id}` });
  }
  expect(await listOwnVolumes()).toHaveLength(4);
  await known.remove(unaborted);
  expect(await executor.list()).toEqual([{ taskId: forgotten.id, isRunning: false }]);
  await executor.removeOrphan(forgotten.id);
  expect(await listOwnVolumes()).toEqual([]);
  await callEngine(socketPath, { method: "DELETE", path: "/volumes/kept" });
}

async function testStagingGuard(): Promise<void> {
  const { volumeEngine: engine, volumeKeeper: keeper } = await open();
  const reports = { report: async () => undefined, changed: () => undefined };
  const options = { engine, keeper, reports, disk: hostDisk, tasks: () => [], sweep: () => {} };
  const volumes = new LocalVolumes(options);
  const { directory, staging } = await volumes.stage("guarded", "job", unaborted);
  const version = JSON.parse(await callEngine(socketPath, { method: "GET", path: "/version" }));
  // Earlier versions of the API lack this filter, and always prune named volumes.
  const named = Number(version.ApiVersion) >= 1.42 && { all: ["true"] };
  const filters = JSON.stringify({ label: [`${otherMarkers.stagingFor}=guarded`], ...named });
  const path = `/volumes/prune?filters=${encodeURIComponent(filters)}`;
  try {
    writeFileSync(join(directory, "file"), "loaded");
    await engine.createVolume({
      Name: "guarded-not",
      Labels: { [otherMarkers.stagingFor]: "guarded" },
    });
    await callEngine(socketPath, { method: "POST", path });
    expect(await engine.listVolumes("guarded")).toEqual([staging]);
    await activate({ volumes, name: "guarded", query: { staging }, signal: unaborted });
    expect(await engine.listVolumes("guarded")).toEqual(["guarded"]);
    expect(readFileSync(`${await volumes.locate("guarded", unaborted)}/file`, "utf8")).toBe(
      "loaded",
    );
    const sleepers = await engine.listContainers([otherMarkers.volumeKeeper], unaborted);
    expect(JSON.stringify(sleepers)).not.toContain("guarded");
  } finally {
    for (const name of await engine.listVolumes("guarded")) await volumes.removeStaging(name);
  }
}

async function idle(): Promise<void> {}

/** Each task appends its name to a file in an image's volume, in both of its containers. */
async function testKeptVolumes(): Promise<void> {
  const name = "swarmkit-test:declares";
  await ensureTestImage(socketPath, name, ["VOLUME /data /kept/"]);
  const executor = await open();
  const engine = executor.volumeEngine;
  let tasks: readonly Task[] = [];
  const life = new AbortController();
  onTestFinished(() => life.abort());
  const { guard, reporter } = createNodeVolumes({
    engine,
    disk: hostDisk,
    tasks: () => tasks,
    hostname: () => "one",
    clock: systemClock,
    log: silentLogger,
    signal: life.signal,
  });
  const reported = new Set<string>();
  await reporter.connected({
    announceShutdown: async () => ({ withdrawnTaskIds: [] }),
    reportCopies: async ({ imageVolumes }) => {
      for (const target of imageVolumes.flatMap(({ targets }) => targets)) reported.add(target);
      return getCodec("ReportCopiesResponse").create({});
    },
  });
  onTestFinished(() => reporter.disconnected());
  const run = async (word: string, isLabeled: boolean, mounts: readonly object[] = []) => {
    const task = aKeepingTask(word, name, mounts);
    const created = isLabeled
      ? task
      : { ...task, annotations: { ...task.annotations, labels: {} } };
    const controller = executor.controller(created);
    tasks = [task];
    await guard.prepare(
      created,
      unaborted,
      () => controller.prepare(unaborted),
      (it) => controller.remove(it),
    );
    await guard.start(created, unaborted);
    await controller.start(unaborted);
    guard.watch(task, Promise.resolve());
    await controller.shutdown(unaborted);
    await guard.stopped(task);
    await guard.release(task.id);
    await controller.remove(unaborted);
  };
  const read = async (volume: string) =>
    readFileSync(`${(await engine.findVolume(volume))?.Mountpoint}/log`, "utf8");
  const [main = "", side = ""] = ["/data", "@side:/data"].map((target) =>
    toKeptSource("keeps", target, true).replace("{{.Task.Slot}}", "1"),
  );
  try {
    await run("first", false);
    await run("second", true);
    await run("third", true, [
      withTakeoverOf({ ...toAnonymousMount("/data"), source: "keeps-named" }, main),
    ]);
    expect(await Promise.all([main, side, "keeps-named"].map(read))).toEqual([
      "first\nsecond\n",
      "first\nsecond\nthird\n",
      "first\nsecond\nthird\n",
    ]);
    expect([...reported].sort()).toEqual(["/data", "/kept", "@side:/data", "@side:/kept"]);
    expect(await engine.listVolumes(`swarmkit.${longNodeId}.`)).toEqual([]);
    const named = { ...toAnonymousMount("/data"), source: "keeps-named" };
    // This waits for the note of the last stop.
    await guard.prepare(aKeepingTask("idle", name, [named]), unaborted, idle, idle);
    rmSync(`${(await engine.findVolume(named.source))?.Mountpoint}/log`);
    await expect(run("fourth", true, [named])).rejects.toThrow("empty, but has had files");
  } finally {
    for (const volume of await engine.listVolumes("keeps-")) await engine.removeVolume(volume);
  }
}

/** The start waits for the health checks, and so for the writes. */
function aKeepingTask(word: string, image: string, mounts: readonly object[]): Task {
  const script = `trap exit TERM; echo ${word} >> /data/log; : >/tmp/up; sleep 1000 & wait`;
  const healthcheck = { test: ["CMD-SHELL", "test -e /tmp/up"], interval: { nanos: 1e8 } };
  const toSpec = (own: readonly object[]) =>
    getCodec("TaskSpec").create({
      container: { image, command: ["sh", "-c", script], healthcheck, mounts: own },
    });
  const task = anEngineTask({
    id: word,
    nodeId: longNodeId,
    slot: 1,
    serviceAnnotations: { name: "keeps" },
    annotations: { labels: { "swarmkit.ts.keeps-volumes": "" } },
    spec: joinMembers([
      { ...mainRole, name: "app", spec: toSpec(mounts) },
      { ...mainRole, name: "side", kind: "SIDECAR", spec: toSpec([]) },
    ]),
  });
  // A task's own volumes are recognized by IDs of the usual form.
  return { ...task, id: task.id.replace("-", "").padEnd(25, "0") };
}

async function testVolumeOptions(): Promise<void> {
  const executor = await open();
  const mounting = (id: string, size?: string): Controller => {
    const options = { type: "tmpfs", device: "tmpfs", o: `size=${size}` };
    const volumeOptions = size === undefined ? {} : { driverConfig: { name: "", options } };
    const mounts = [{ type: "VOLUME", source: "sized", target: "/data", volumeOptions }] as const;
    const spec = { container: { image, mounts } };
    const controller = executor.controller(anEngineTask({ id, nodeId, spec }));
    onTestFinished(() => controller.remove(unaborted));
    return controller;
  };
  // Runs last, when the containers are gone.
  onTestFinished(async () => {
    await callEngine(socketPath, { method: "DELETE", path: "/volumes/sized" });
  });
  await mounting("creates", "1m").prepare(unaborted);
  await mounting("same", "1m").prepare(unaborted);
  await mounting("any").prepare(unaborted);
  const changed = mounting("changed", "2m");
  const error = await changed.prepare(unaborted).catch((thrown: unknown) => thrown);
  expect(error).toMatchObject({
    code: "rejected",
    message: expect.stringMatching(
      /^volume sized .* different driver options \(o\).* new volume name/,
    ),
  });
  expect(String(error)).not.toContain("size=");
  expect(await changed.containerStatus()).toBeUndefined();
  // As after an upgrade: the task's container exists already, on the old volume.
  await mounting("any", "2m").prepare(unaborted);
}

/** Volumes that were made for tasks of this node, and that nobody has named. */
async function listOwnVolumes(): Promise<readonly unknown[]> {
  const filters = encodeURIComponent(JSON.stringify({ name: [`swarmkit.${nodeId}.`] }));
  const path = `/volumes?filters=${filters}`;
  return JSON.parse(await callEngine(socketPath, { method: "GET", path })).Volumes ?? [];
}

/** Runs until it is stopped. */
function lastingTask(id: string, name = ""): ReturnType<typeof anEngineTask> {
  const spec = shell("trap 'exit 143' TERM; sleep 1000 & wait");
  return anEngineTask({ id, nodeId, annotations: { name }, spec });
}

/** Stands between executor and engine, so that the engine can go away and its containers stay. */
class EngineProxy {
  readonly #directory = mkdtempSync(join(tmpdir(), "engine-proxy-"));
  readonly #sockets = new Set<Socket>();
  #server: Server | undefined;

  static async open(): Promise<EngineProxy> {
    const proxy = new EngineProxy();
    await proxy.comeBack();
    return proxy;
  }

  get socketPath(): string {
    return join(this.#directory, "docker.sock");
  }

  async comeBack(): Promise<void> {
    this.#server = createServer((near) => {
      const far = createConnection(socketPath);
      for (const socket of [near, far]) {
        this.#sockets.add(socket);
        // Breaking connections is what this is for.
        socket.on("error", () => undefined);
        socket.on("close", () => this.#sockets.delete(socket));
      }
      near.pipe(far).pipe(near);
    });
    this.#server.listen(this.socketPath);
    await once(this.#server, "listening");
  }

  async goAway(): Promise<void> {
    const closed = this.#server && once(this.#server, "close");
    this.#server?.close();
    for (const socket of this.#sockets) socket.destroy();
    await closed;
    this.#server = undefined;
  }

  async close(): Promise<void> {
    await this.goAway();
    rmSync(this.#directory, { recursive: true, force: true });
  }
}

function shell(script: string): { container: object } {
  return { container: { image, command: ["sh", "-c", script] } };
}
