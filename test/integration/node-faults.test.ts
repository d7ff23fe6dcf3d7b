// What an agent reports about its host and its tasks while a real engine, its runtime or a disk fails.
import { execFileSync } from "node:child_process";
import { subscribe, unsubscribe } from "node:diagnostics_channel";
import { closeSync, existsSync, mkdirSync, openSync, readdirSync, rmSync } from "node:fs";
import { basename, join } from "node:path";
import { beforeAll, describe, expect, onTestFinished, test } from "vitest";
import type { DeepPartial, Task, TaskSpec } from "../../packages/proto/gen/types.ts";
import { leaseExpiredError } from "../../packages/spec/src/fencing.ts";
import { hostFaultsOf, isHostFailure } from "../../packages/spec/src/fitness/index.ts";
import { taskMarkers } from "../../packages/spec/src/labels.ts";
import { joinMembers, listMembers } from "../../packages/spec/src/pods/index.ts";
import { stopAfterPolicy } from "../../packages/spec/src/policies/index.ts";
import { systemClock as clock } from "../../packages/swarmd/src/shell/base/clock.ts";
import { silentLogger as log } from "../../packages/swarmd/src/shell/base/log.ts";
import { withinLimit } from "../../packages/swarmd/src/shell/base/within-limit.ts";
import { makeTempDir } from "../../packages/swarmd/src/shell/manager/raft/testing/temp-dir.ts";
import { Agent } from "../../packages/swarmd/src/shell/worker/agent/agent.ts";
import { HostMonitor } from "../../packages/swarmd/src/shell/worker/agent/host-monitor.ts";
import { Journal } from "../../packages/swarmd/src/shell/worker/agent/journal.ts";
import {
  LeaseRunner,
  type LeaseSource,
} from "../../packages/swarmd/src/shell/worker/agent/lease-runner.ts";
import { ProbePace } from "../../packages/swarmd/src/shell/worker/agent/probe-pace.ts";
import { DockerExecutor } from "../../packages/swarmd/src/shell/worker/docker/docker-executor.ts";
import { aNode } from "../../packages/swarmd/src/testing/builders.ts";
import { FakeDispatcher } from "../../packages/swarmd/src/testing/fake-dispatcher.ts";
import { readIfThere } from "../../scripts/lib/base/read-if-there.ts";
import { waitUntil } from "../../scripts/lib/base/run.ts";
import { GoEngine, hasGoEngine } from "../../scripts/lib/hosts/go-engine.ts";
import { ensureTestImage } from "../../scripts/lib/images/test-image.ts";
import { anEngineTask } from "../lib/specs/engine-task.ts";

const image = "swarmkit-test:latest";
let nodeId: string;
let directory: ReturnType<typeof makeTempDir>;
let engine: GoEngine;
let manager: FakeDispatcher;
let stopAgent: () => Promise<void>;
/** The manager of the node with the hung mount. The tests before the one that reads it fill the two minutes of its timeout. */
let hungManager: FakeDispatcher;
const released = new Set<string>();
const source: LeaseSource = {
  async renew({ taskIds, releasedTaskIds }) {
    for (const id of releasedTaskIds) released.add(id);
    return taskIds.map((taskId) => ({ taskId, durationMs: 5000 }));
  },
  disconnect() {},
};

describe.runIf(hasGoEngine("node faults"))("a node", () => {
  beforeAll(startOnHungMount);
  test("reports a stopped engine before the tasks that it stopped", testStopped);
  test.each(["dockerd", "containerd"])("follows its tasks while %s hangs", testHung);
  test("stops a container whose start was the last response of its engine", testUninspected);
  test("keeps its tasks when an engine with live-restore crashes", testLiveRestore);
  test("is unfit if its runtime is broken, but not if a service is", testRuntime);
  test("fences its tasks without swarmd and the engine", testFencing);
  test("lets a task that outlasts the default start period go on starting", testOvertime);
  test("fails the tasks on a hung mount, and runs the others", testHungMount);
  test("runs tasks while its state directory hangs or is read-only", testDisk);
  test("follows its tasks while the engine's disk hangs", testEngineDisk);
});

async function testStopped(): Promise<void> {
  await open();
  await run("web");
  await run("job", { restart: { condition: "ON_FAILURE" } });
  const stopped = engine.stop();
  expect(isHostFailure(await manager.reported("web", "FAILED"))).toBe(true);
  expect(faults()).toBe("engine-stopped");
  await untilUnrouted("job");
  await stopped;
  await engine.start();
  expect(isHostFailure(await manager.reported("job", "COMPLETE"))).toBe(true);
  await untilFaults("");
}

async function testHung(program: string): Promise<void> {
  await open();
  const [drained] = await Promise.all([run("drained"), run("killed"), run("kept"), run("later")]);
  const [[main], [side]] = [
    listMembers(build("pod", {}).spec),
    listMembers(build("side", {}).spec),
  ];
  await run(
    "pod",
    joinMembers([
      { ...main, name: "app" },
      { ...side, name: "side", kind: "SIDECAR" },
    ]),
  );
  const late = assign("late", {}, "READY");
  await manager.reported("late", "READY");
  const pid = program === "dockerd" ? engine.pid : Number(sh(`pgrep -xP ${engine.pid} containerd`));
  process.kill(pid, "SIGSTOP");
  manager.assign({ ...late, desiredState: "RUNNING" });
  kill("killed");
  await untilUnrouted("killed");
  expect(isHostFailure(await manager.reported("killed", "FAILED"))).toBe(true);
  await untilFaults("engine-hung");
  manager.assign({ ...late, desiredState: "SHUTDOWN" });
  expect((await manager.reported("late", "COMPLETE")).state).toBe("SHUTDOWN");

  await stopAgent();
  kill("later");
  kill("side");
  await startAgent();
  await manager.reported("later", "FAILED");
  await manager.reported("pod", "FAILED");
  expect(readIfThere(at("pod"))).toBe("started\nstopped\n");
  expect(faults()).toBe("engine-hung");
  expect(manager.sessions.at(-1)?.description?.resources?.nanoCpus).toBeGreaterThan(0);
  manager.assign({ ...drained, desiredState: "SHUTDOWN" });
  expect((await manager.reported("drained", "COMPLETE")).state).toBe("SHUTDOWN");
  expect(readIfThere(at("drained"))).toBe("started\nstopped\n");

  process.kill(pid, "SIGCONT");
  await untilFaults("");
  await run("next");
  expect(readIfThere(at("late"))).toBe("");
  expect(manager.statuses.get("kept")).toMatchObject({ state: "RUNNING", message: "started" });
}

async function testOvertime(): Promise<void> {
  await open();
  const healthcheck = {
    test: ["CMD-SHELL", "test -e /out/up || { echo migrating; exit 1; }"],
    interval: { nanos: 2e8 },
    retries: 1,
  };
  const checked = { container: { healthcheck } };
  const start = (id: string, spec: DeepPartial<TaskSpec>, overtimeMs = 600_000) => {
    const task = build(id, spec);
    const labels = { [taskMarkers.startPeriod]: "1", [taskMarkers.overtime]: String(overtimeMs) };
    manager.assign({ ...task, annotations: { ...task.annotations, labels } });
  };
  const [[main], [side]] = [
    listMembers(build("pod", {}).spec),
    listMembers(build("side", checked).spec),
  ];
  const members = [
    { ...main, name: "app" },
    { ...side, name: "side", kind: "SIDECAR" },
  ] as const;
  start("slow", checked);
  start("pod", joinMembers(members));
  start("broken", checked, 1);
  start("stated", { container: { healthcheck: { ...healthcheck, startPeriod: { nanos: 1e6 } } } });
  const err = "unhealthy container: migrating";
  for (const id of ["broken", "stated"]) {
    expect(await manager.reported(id, "FAILED")).toMatchObject({ message: "starting", err });
    expect(findPids(id)).toEqual([]);
  }
  await Promise.all(["slow", "pod"].map(untilUnrouted));
  await stopAgent();
  await startAgent();
  expect(manager.statuses.get("slow")).toMatchObject({ state: "STARTING", err });
  expect(manager.statuses.get("pod")).toMatchObject({
    state: "STARTING",
    err: `sidecar side: ${err}`,
  });
  sh("touch up");
  for (const id of ["slow", "pod"]) {
    expect(await manager.reported(id, "RUNNING")).toMatchObject({ state: "RUNNING", err: "" });
    expect(readIfThere(at(id))).toBe("started\n");
  }
}

async function testFencing(): Promise<void> {
  await open();
  const until = (what: string, check: () => boolean) =>
    waitUntil(() => check() || undefined, { what, timeoutMs: 60_000 });
  const labels = { [stopAfterPolicy.label]: "5s" };
  const fenced = { container: { labels, readOnly: true, stopGracePeriod: { seconds: 2 } } };
  const [main] = listMembers(build("pod", fenced).spec);
  const [side] = listMembers(build("side", {}).spec);
  const pod = joinMembers([
    { ...main, name: "app" },
    { ...side, name: "side", kind: "SIDECAR", volumesFrom: ["app"] },
  ]);
  const late = assign("late", fenced, "READY");
  const [drained] = await Promise.all([
    run("drained", fenced),
    run("paused", fenced),
    run("done", fenced),
    run("pod", pod),
    manager.reported("late", "READY"),
  ]);
  const containerOf = (id: string) => manager.statuses.get(id)?.container?.containerId ?? "";
  await engine.docker("pause", containerOf("paused"));
  await stopAgent();
  await startAgent();
  manager.assign({ ...drained, desiredState: "SHUTDOWN" });
  await until("a release", () => released.size > 0);
  expect([...released]).toEqual(["drained"]);
  await expect(engine.docker("start", containerOf("drained"))).rejects.toThrow("permit");

  const containerd = Number(sh(`pgrep -xP ${engine.pid} containerd`));
  process.kill(containerd, "SIGSTOP");
  manager.assign({ ...late, desiredState: "RUNNING" });
  const hasPermit = () => existsSync(`/dev/shm/swarmkit-${nodeId}/late.hosts/permit`);
  await until("a grant", hasPermit);
  await stopAgent();
  process.kill(Math.min(...findPids("done")), "SIGUSR1");
  await until("the watchdogs", () => ["pod", "side", "paused"].flatMap(findPids).length === 0);
  expect(readIfThere(at("side"))).toBe("started\nstopped\n");
  await until("the last lease to expire", () => !hasPermit());

  process.kill(containerd, "SIGCONT");
  await startAgent();
  for (const id of ["pod", "paused", "late"])
    expect(await manager.reported(id, "COMPLETE")).toMatchObject({
      state: "FAILED",
      err: leaseExpiredError,
    });
  expect((await manager.reported("done", "COMPLETE")).state).toBe("COMPLETE");
  expect(readIfThere(at("late"))).toBe("");
  await until("all releases", () => released.size === 5);
}

async function testUninspected(): Promise<void> {
  await open();
  const channel = "http.client.response.finish";
  const hang = (message: unknown): void => {
    const { path, socketPath } = (message as { request: Record<string, string> }).request;
    if (socketPath !== engine.socketPath || !path?.includes("/start")) return;
    process.kill(engine.pid, "SIGSTOP");
    // On a busy machine, the engine could answer another request before the signal takes effect.
    while (/^State:\t[RSD]/m.test(readIfThere(`/proc/${engine.pid}/status`)));
  };
  subscribe(channel, hang);
  onTestFinished(() => void unsubscribe(channel, hang));
  const task = assign("writer", {});
  await untilFaults("engine-hung");
  expect(manager.statuses.get("writer")?.state).toBe("STARTING");
  await stopAgent();
  await startAgent();
  manager.assign({ ...task, desiredState: "SHUTDOWN" });
  expect((await manager.reported("writer", "COMPLETE")).state).toBe("SHUTDOWN");
  expect(readIfThere(at("writer"))).toBe("started\nstopped\n");
  process.kill(engine.pid, "SIGCONT");
}

async function testLiveRestore(): Promise<void> {
  await open(true);
  await run("kept");
  await engine.crash();
  await run("next");
  await untilFaults("");
  expect(manager.statuses.get("kept")).toMatchObject({ state: "RUNNING", message: "started" });
}

async function testRuntime(): Promise<void> {
  await open();
  const fail = async (id: string, container: object): Promise<boolean> => {
    assign(id, { container });
    return isHostFailure(await manager.reported(id, "FAILED"));
  };
  expect(await fail("command", { command: ["/missing"] })).toBe(false);
  const mounts = [{ type: "BIND", source: directory.path, target: "/bin/busybox" }];
  expect(await fail("mount", { mounts })).toBe(false);
  expect(await fail("user", { user: "missing" })).toBe(false);
  expect(manager.sessions).toHaveLength(1);
  const inside = `nsenter --mount --pid --target ${engine.pid}`;
  for (const substitute of ["/bin/false", "/dev/null"]) {
    sh(`${inside} mount --bind ${substitute} $(command -v runc)`);
    expect(await fail(`good-${substitute.slice(5)}`, {})).toBe(true);
    expect(faults()).toBe("starts-failing");
    sh(`${inside} umount --lazy $(command -v runc)`);
    await untilFaults("");
  }
  expect(await engine.docker("images", "--format", "{{.Repository}}")).toBe("swarmkit-test\n");
  expect(await engine.docker("ps", "--all")).not.toContain("self-test");
}

async function testDisk(): Promise<void> {
  await open();
  await stopAgent();
  mountDisk("state");
  await startAgent();
  sh("fsfreeze --freeze state");
  try {
    const runs = ["a", "b", "c", "d"].map((id) => run(id));
    await withinLimit(Promise.all([...runs, untilFaults("disk-hung")]), 90_000);
  } finally {
    sh("fsfreeze --unfreeze state");
  }
  await untilFaults("");
  sh("mount -o remount,abort state");
  await untilFaults("disk-unwritable");
  await run("e");
}

async function testEngineDisk(): Promise<void> {
  await open(false, true);
  const [drained] = await Promise.all([run("drained"), run("killed")]);
  sh("fsfreeze --freeze engine");
  try {
    kill("killed");
    manager.assign({ ...drained, desiredState: "SHUTDOWN" });
    const ends = ["killed", "drained"].map((id) => manager.reported(id, "COMPLETE"));
    await withinLimit(
      Promise.all([...ends, manager.until(() => /disk-hung/.exec(faults()) ?? undefined)]),
      90_000,
    );
  } finally {
    sh("fsfreeze --unfreeze engine");
  }
  await untilFaults("");
}

/** Returns the function that removes the node. */
async function startOnHungMount(): Promise<() => Promise<void>> {
  directory = makeTempDir();
  await startNode(false);
  hungManager = manager;
  const [close, { remove }] = [toClose(), directory];
  mkdirSync(at("hung"));
  // A FUSE file system whose server never responds.
  const device = openSync("/dev/fuse", "r+");
  const mount = "mount -i -t fuse -o fd=0,rootmode=40000,user_id=0,group_id=0,allow_other hung";
  const words = `--mount --pid --target ${engine.pid} ${mount} ${at("hung")}`.split(" ");
  execFileSync("nsenter", words, { stdio: [device] });
  const mounts = [{ type: "BIND", source: at("hung/data"), target: "/data" }] as const;
  for (let index = 0; index < 10; index++) assign(`hung${index}`, { container: { mounts } });
  await manager.reported("hung9", "PREPARING");
  assign("other", { container: { mounts: [], command: ["sleep", "999"] } });
  await withinLimit(manager.reported("other", "RUNNING"), 60_000);
  return async () => {
    closeSync(device);
    await close();
    remove();
  };
}

async function testHungMount(): Promise<void> {
  const { err } = await withinLimit(hungManager.reported("hung0", "FAILED"), 150_000);
  expect(err).toMatch(/^the container did not start within 120 s/);
  expect(hungManager.statuses.get("other")).toMatchObject({ state: "RUNNING", err: "" });
  expect(hungManager.sessions).toHaveLength(1);
}

function mountDisk(name: string): void {
  sh(
    `mkdir -p ${name} && truncate -s 200M disk && mkfs.ext4 -q disk && mount -o loop disk ${name}`,
  );
  onTestFinished(() => void sh(`umount --lazy ${name}`));
}

async function open(hasLiveRestore = false, hasOwnDisk = false): Promise<void> {
  directory = makeTempDir();
  onTestFinished(directory.remove);
  if (hasOwnDisk) mountDisk("engine");
  await startNode(hasLiveRestore, hasOwnDisk ? at("engine") : undefined);
  onTestFinished(() => toClose()());
}

/** Returns the function that stops the current node, even after another has been started. */
function toClose(): () => Promise<void> {
  const [stop, host, id] = [stopAgent, engine, nodeId];
  return async () => {
    await stop();
    await host.destroy();
    rmSync(`/dev/shm/swarmkit-${id}`, { recursive: true, force: true });
  };
}

async function startNode(hasLiveRestore: boolean, parent?: string): Promise<void> {
  // The ID becomes part of an image name.
  nodeId = basename(directory.path).toLowerCase();
  mkdirSync(at("state"));
  const files = { "daemon.json": JSON.stringify({ "live-restore": hasLiveRestore }) };
  engine = new GoEngine({ files, parent, isRestarted: hasLiveRestore });
  manager = new FakeDispatcher(aNode({ id: nodeId }));
  await engine.start();
  await ensureTestImage(engine.socketPath);
  await startAgent();
}

async function startAgent(): Promise<void> {
  const executor = new DockerExecutor({ socketPath: engine.socketPath, clock, log });
  const [stateDirectory, descriptionFile] = [at("state"), at("state/description")];
  const pace = new ProbePace(clock);
  const host = new HostMonitor({ executor, stateDirectory, descriptionFile, pace, clock, log });
  const agent = new Agent({
    executor,
    host,
    journal: await Journal.open(at("state/tasks"), log),
    connect: manager.connect,
    describe: async () => ({ ...(await host.describe()), fips: false, csiInfo: [] }),
    openLeases: async () => new LeaseRunner({ source, clock, log }),
    prng: Math.random,
    clock,
    log,
  });
  stopAgent = () => agent.stop().then(() => executor.close());
  await agent.start();
}

function assign(...options: Parameters<typeof build>): Task {
  const task = build(...options);
  manager.assign(task);
  return task;
}

function build(
  id: string,
  spec: DeepPartial<TaskSpec>,
  desiredState: Task["desiredState"] = "RUNNING",
): Task {
  const script = `exec >/out/${id}; trap 'echo stopped; exit 0' USR1; echo started; sleep 999 & wait`;
  const mounts = [{ type: "BIND", source: directory.path, target: "/out" }] as const;
  const command = ["sh", "-c", script, at(id)];
  const container = { image, command, mounts, stopSignal: "SIGUSR1", ...spec.container };
  const status = { state: "ASSIGNED" } as const;
  // The engine is private, so the ID needs no suffix.
  return {
    ...anEngineTask({ id, nodeId, desiredState, status, spec: { ...spec, container } }),
    id,
  };
}

async function run(id: string, spec: DeepPartial<TaskSpec> = {}): Promise<Task> {
  const task = assign(id, spec);
  expect(await manager.reported(id, "RUNNING")).toMatchObject({ state: "RUNNING", err: "" });
  return task;
}

function findPids(id: string): readonly number[] {
  const pids = readdirSync("/proc").map(Number).filter(Boolean);
  return pids.filter((pid) => readIfThere(`/proc/${pid}/cmdline`).endsWith(`${at(id)}\0`));
}

function kill(id: string): void {
  process.kill(Math.min(...findPids(id)), "SIGKILL");
}

function faults(): string {
  const found = hostFaultsOf(manager.sessions.at(-1)?.description?.engine);
  return found.map(({ kind }) => kind).join();
}

function untilFaults(wanted: string): Promise<true> {
  return manager.until(() => faults() === wanted || undefined);
}

function untilUnrouted(id: string): Promise<true> {
  return manager.until(() => manager.statuses.get(id)?.message === "unhealthy" || undefined);
}

function at(name: string): string {
  return join(directory.path, name);
}

function sh(script: string): string {
  return execFileSync("sh", ["-c", script], { cwd: directory.path, encoding: "utf8" });
}
