// Runs the agent's core through seeded crashes and outages, and judges each restart, and each missing one, from outside.
import type { Task, TaskStatus } from "@swarmkit/proto/types";
import { toDuration } from "@swarmkit/spec";
import { isAvailable } from "@swarmkit/spec/health";
import { stickyVolumesPolicy, stopAfterPolicy } from "@swarmkit/spec/policies";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { aNode, aTask, testEpoch } from "../../testing/builders.ts";
import { AgentCore, type AgentEffect, type AgentInput } from "./agent-core.ts";
import type { CallOutcome, ControllerCall } from "./call.ts";
import { isolationMs } from "./local-restarts.ts";

type Changes = NonNullable<Parameters<typeof aTask>[0]>;

const description = { hostname: "host-1", fips: false, csiInfo: [] };
const welcome = {
  sessionId: "s",
  node: aNode(),
  managers: [],
  networkBootstrapKeys: [],
  RootCA: new Uint8Array(),
};

/** A node with one running task, and a manager that responds at once unless it is cut off. */
class Host {
  now = testEpoch;
  isCut = false;
  /** The first attempt to connect since the last session. */
  seekingSince: number | undefined;
  assigned: readonly Task[];
  readonly calls = new Map<string, ControllerCall>();
  readonly reported = new Map<string, TaskStatus | undefined>();
  readonly core = new AgentCore({ prng: () => 0.5 });

  constructor(changes: Changes, { isCut = false } = {}) {
    const task = aTask({ id: "a", slot: 1, status: { state: "RUNNING" }, ...changes });
    this.assigned = [task];
    this.isCut = isCut;
    this.#give({ type: "start", tasks: [{ task, isAssigned: true }] });
  }

  pass(durationMs: number): void {
    const until = this.now + durationMs;
    while ((this.core.nextDeadline() ?? Infinity) <= until) {
      this.now = Math.max(this.now, this.core.nextDeadline() ?? 0);
      this.#give({ type: "tick" });
    }
    this.now = until;
  }

  finish(outcome: CallOutcome = { type: "done" }, taskId = "a"): void {
    const call = this.calls.get(taskId);
    if (call === undefined) throw new Error("no call is in flight");
    this.calls.delete(taskId);
    this.#give({ type: "call-finished", taskId, call, outcome });
  }

  exit(exitCode: number): void {
    const container = { containerId: "c", pid: 0, exitCode };
    this.finish({ type: "done", exit: { exitCode }, observed: { container } });
  }

  /** The exit comes before the session has timed out. */
  crashAlone(): this {
    this.isCut = true;
    this.exit(3);
    this.pass(60_000);
    return this;
  }

  reconnect(): void {
    this.isCut = false;
    this.pass(60_000);
  }

  #give(input: AgentInput): void {
    for (const effect of this.core.step(input, this.now)) {
      if (effect.type === "call") this.calls.set(effect.taskId, effect.call);
      if (effect.type === "cancel") this.finish({ type: "cancelled" }, effect.taskId);
      if (effect.type === "describe") this.#give({ type: "described", description });
      if (effect.type === "connect") this.seekingSince ??= this.now;
      if (effect.type === "registered") this.seekingSince = undefined;
      if (!this.isCut) this.#respond(effect);
    }
  }

  #respond(effect: AgentEffect): void {
    if (!("epoch" in effect)) return;
    const { epoch, type } = effect;
    if (type === "connect") this.#give({ type: "connected", epoch });
    if (type === "open-session") this.#give({ type: "session-message", epoch, message: welcome });
    if (type === "send-heartbeat")
      this.#give({ type: "heartbeat-answered", epoch, periodMs: 5000 });
    if (type === "open-assignments") {
      const changes = this.assigned.map(
        (task) => ({ action: "UPDATE", assignment: { task } }) as const,
      );
      const message = { type: "COMPLETE", appliesTo: "", resultsIn: "1", changes } as const;
      this.#give({ type: "assignments-message", epoch, stream: effect.stream, message });
    }
    if (type === "send-statuses") {
      for (const { status, taskId } of effect.request.updates) this.reported.set(taskId, status);
      this.#give({ type: "statuses-answered", batch: effect.batch, failure: undefined });
    }
  }
}

const policies = fc.record({
  condition: fc.constantFrom("ANY", "ON_FAILURE", "NONE"),
  delayMs: fc.constantFrom(0, 5000, 40_000),
  maxAttempts: fc.nat(3),
  windowMs: fc.constantFrom(0, 20_000),
});
const runs = fc.array(
  fc.record({
    isCut: fc.boolean(),
    seconds: fc.nat(30),
    exitCode: fc.nat(2),
    isEngineDown: fc.boolean(),
  }),
);

test("a task restarts exactly when its node is isolated and its restart policy says so", async () => {
  const property = fc.property(policies, runs, (policy, lives) => {
    const { condition, delayMs, maxAttempts, windowMs } = policy;
    const restart = {
      condition,
      maxAttempts,
      delay: toDuration(delayMs),
      window: toDuration(windowMs),
    };
    const host = new Host({ spec: { restart } });
    const restarts: number[] = [];
    for (const { exitCode, isCut, isEngineDown, seconds } of lives) {
      host.isCut ||= isCut;
      host.pass(seconds * 1000);
      host.exit(exitCode);
      for (const fails of isEngineDown ? [true, false] : [false]) {
        const exitedAt = host.now;
        const recent = restarts.filter((at) => windowMs === 0 || exitedAt - at <= windowMs);
        const isWanted = condition === "ANY" || (condition === "ON_FAILURE" && exitCode !== 0);
        const isAllowed = isWanted && (maxAttempts === 0 || recent.length < maxAttempts);
        while (host.calls.size === 0) {
          if (host.now > exitedAt + 60_000) return;
          host.pass(1000);
          const isIsolated = host.now - (host.seekingSince ?? Infinity) >= isolationMs;
          const isDue = isAllowed && isIsolated && host.now - exitedAt >= delayMs;
          expect(host.calls.get("a")).toBe(isDue ? "restart" : undefined);
          expect(host.core.tasks().some(({ status }) => isAvailable(status))).toBe(false);
        }
        if (fails) host.finish({ type: "failed", message: "no engine", isRetryable: true });
        host.finish();
      }
      restarts.push(host.now);
    }
  });
  await fc.assert(property, { seed: 1, numRuns: 300 });
});

const bind = { type: "BIND", source: "/srv/data", target: "/data" } as const;
const volume = { type: "VOLUME", source: "data", target: "/data" } as const;
const withVolume = (options: Record<string, string>, name = "local"): Changes => ({
  spec: {
    container: { mounts: [{ ...volume, volumeOptions: { driverConfig: { name, options } } }] },
  },
});
const macvlan = { name: "macvlan" };
const addresses = ["10.0.0.9/24"];
const sticky = { serviceAnnotations: { labels: { [stickyVolumesPolicy.label]: "true" } } };

test.for<[string, "always" | "never", Changes]>([
  ["a local volume", "always", { spec: { container: { mounts: [volume] } } }],
  [
    "a read-only bind mount",
    "always",
    { spec: { container: { mounts: [{ ...bind, readonly: true }] } } },
  ],
  ["a bind mount", "never", { spec: { container: { mounts: [bind] } } }],
  ["an NFS volume", "never", withVolume({ type: "nfs" })],
  ["a bind-backed volume", "never", withVolume({ type: "none", o: "bind", device: "/mnt/db" })],
  ["a volume on a block device", "never", withVolume({ type: "ext4", device: "/dev/sdb" })],
  ["a plugin volume", "never", withVolume({}, "rexray")],
  ["a tmpfs volume", "always", withVolume({ type: "tmpfs", device: "tmpfs" })],
  ["a volume with a quota", "always", withVolume({ size: "1G" })],
  [
    "a fixed address",
    "never",
    {
      spec: { networks: [{ target: "n", addresses }] },
      networks: [
        { network: { id: "n", spec: { driverConfig: macvlan }, driverState: macvlan }, addresses },
      ],
    },
  ],
  ["a cluster volume", "never", { volumes: [{ id: "v" }] }],
  ["a lease", "never", { spec: { container: { labels: { [stopAfterPolicy.label]: "30s" } } } }],
  ["a job", "never", { jobIteration: { index: 1 } }],
  ["an overlay network", "never", { networks: [{ network: { id: "n" }, addresses }] }],
  ["no service", "never", { serviceId: "" }],
  ["an order to stop", "never", { desiredState: "SHUTDOWN" }],
  ["a failed first start", "never", { status: { state: "FAILED", message: "starting" } }],
  [
    "a secret that the node lacks",
    "never",
    { spec: { container: { secrets: [{ secretId: "s" }] } } },
  ],
])("after a reboot, a task with %s restarts: %s", ([, when, changes]) => {
  const restarted = [{}, { slot: 0 }, sticky].map((binding) => {
    const host = new Host({ status: { state: "FAILED" }, ...changes, ...binding }, { isCut: true });
    host.pass(60_000);
    return host.calls.get("a") === "restart";
  });
  expect(restarted).toEqual(Array(3).fill(when === "always"));
});

test("managers that return learn of a restart", () => {
  const host = new Host({}).crashAlone();
  host.finish();
  host.reconnect();
  const message = "restarted without a manager after exit code 3, attempt 1";
  expect(host.reported.get("a")).toMatchObject({ state: "RUNNING", message, err: "" });
});

test("managers that return during a restart learn of the exit once the container has stopped", () => {
  const host = new Host({}).crashAlone();
  host.reconnect();
  expect(host.calls.get("a")).toBe("shutdown");
  expect(host.reported.get("a")).toMatchObject({ state: "RUNNING", message: "unhealthy" });
  host.finish();
  host.pass(60_000);
  expect(host.reported.get("a")).toMatchObject({ state: "FAILED", err: "task: non-zero exit (3)" });
  expect(host.calls.size).toBe(0);
});

test.for([true, false])(
  "a replacement waits for a restarted task to stop (healthy: %s)",
  (isHealthy) => {
    const host = new Host({ slot: 0 }).crashAlone();
    if (isHealthy) host.finish();
    host.assigned = [
      aTask({ id: "b", slot: 0, status: { state: "ASSIGNED" } }),
      aTask({ id: "a", slot: 0, status: { state: "FAILED" }, desiredState: "SHUTDOWN" }),
    ];
    host.reconnect();
    host.finish({ type: "done" }, "b");
    expect([...host.calls]).toEqual([["a", "shutdown"]]);
    host.finish();
    expect([...host.calls]).toEqual([["b", "start"]]);
  },
);
