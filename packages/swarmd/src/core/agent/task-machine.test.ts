import type { DeepPartial, Task, TaskState } from "@swarmkit/proto/types";
import { hostFailurePrefix } from "@swarmkit/spec/fitness";
import { unhealthyMsMax } from "@swarmkit/spec/health";
import { describe, expect, test } from "vitest";
import { aTask, testEpoch } from "../../testing/builders.ts";
import { wasRefusedByHost } from "../model/start-failure.ts";
import type { CallOutcome, ControllerCall } from "./call.ts";
import type { DependencyState } from "./dependencies.ts";
import type { TaskInput } from "./task-events.ts";
import {
  callRetryDelayMs,
  drainMsMax,
  lingerMs,
  recoveryMsMin,
  TaskMachine,
} from "./task-machine.ts";

const done: CallOutcome = { type: "done" };
const ended = (exitCode: number): CallOutcome => ({ type: "done", exit: { exitCode } });
const refused = (message: string): CallOutcome => ({ type: "failed", message, isRetryable: false });
const unavailable: CallOutcome = { type: "failed", message: "engine away", isRetryable: true };

/** A machine with what it said, one word per effect: call names, states in capitals. */
class Play {
  readonly machine: TaskMachine;
  now = testEpoch;
  dependencies: DependencyState = { type: "present" };

  constructor(init: DeepPartial<Task> = {}) {
    const task = aTask({ desiredState: "RUNNING", status: { state: "ASSIGNED" }, ...init });
    this.machine = new TaskMachine(task, () => this.dependencies);
  }

  give(input: TaskInput): string {
    const words = this.machine.step(input, this.now).flatMap((effect) => {
      if (effect.type === "call") return effect.call;
      if (effect.type === "report") return effect.status.state;
      return effect.type === "store" ? [] : effect.type;
    });
    return words.join(" ");
  }

  resume(): string {
    return this.give({ type: "resume" });
  }

  finish(call: ControllerCall, outcome: CallOutcome = done): string {
    return this.give({ type: "call-finished", call, outcome });
  }

  want(desiredState: TaskState): string {
    return this.give({ type: "update", task: { ...this.machine.task, desiredState } });
  }

  pass(durationMs: number): string {
    this.now += durationMs;
    return this.give({ type: "tick" });
  }
}

describe("a successful task", () => {
  test("is accepted, prepared, started and waited for", () => {
    const play = new Play();
    expect(play.resume()).toBe("ACCEPTED PREPARING prepare");
    expect(play.finish("prepare")).toBe("READY STARTING start");
    expect(play.finish("start")).toBe("RUNNING wait");
    expect(play.finish("wait", ended(0))).toBe("COMPLETE");
    expect(play.machine.task.status.message).toBe("finished");
  });

  test("reports its container and ports once started", () => {
    const play = new Play({ status: { state: "STARTING" } });
    play.resume();
    const container = { containerId: "c1", pid: 7, exitCode: 0 };
    play.finish("start", { type: "done", observed: { container, ports: { ports: [] } } });
    expect(play.machine.task.status).toMatchObject({ container, portStatus: { ports: [] } });
  });

  test("waits in READY until its desired state advances", () => {
    const play = new Play({ desiredState: "READY" });
    play.resume();
    expect(play.finish("prepare")).toBe("READY");
    expect(play.want("RUNNING")).toBe("STARTING start");
  });

  test("resumes from its stored status after a restart", () => {
    const state = (of: TaskState): string => new Play({ status: { state: of } }).resume();
    expect(state("PREPARING")).toBe("prepare");
    expect(state("READY")).toBe("STARTING start");
    expect(state("STARTING")).toBe("start");
    expect(state("RUNNING")).toBe("wait");
    expect(state("FAILED")).toBe("");
  });

  test("stamps every state with the time it was given", () => {
    const play = new Play();
    play.now += 1500;
    play.resume();
    const seconds = testEpoch / 1000 + 1;
    expect(play.machine.task.status.timestamp).toEqual({ seconds, nanos: 5e8 });
  });
});

describe("a task that fails", () => {
  test("is REJECTED when it never started", () => {
    const play = new Play();
    play.resume();
    expect(play.finish("prepare", refused("No such image: x:1"))).toBe("REJECTED");
    expect(play.machine.task.status).toMatchObject({
      err: "No such image: x:1",
      message: "preparing",
    });
  });

  test("is FAILED when its start fails", () => {
    const play = new Play({ status: { state: "STARTING" } });
    play.resume();
    expect(play.finish("start", refused("no such program"))).toBe("FAILED");
  });

  test("is FAILED with its exit code and cause when it exits with an error", () => {
    const play = new Play({ status: { state: "RUNNING" } });
    play.resume();
    const container = { containerId: "c1", pid: 0, exitCode: 137 };
    const exit = { exitCode: 137, cause: "out of memory" };
    expect(play.finish("wait", { type: "done", exit, observed: { container } })).toBe("FAILED");
    expect(play.machine.task.status).toMatchObject({
      err: "task: non-zero exit (137): out of memory",
      container: { exitCode: 137 },
    });
  });

  test("is reported unhealthy before it is stopped, and then fails", () => {
    const play = new Play({ status: { state: "RUNNING" } });
    play.resume();
    const unhealthy = { ...refused("unhealthy container: sick"), isUnhealthy: true };
    expect(play.finish("wait", unhealthy)).toBe("RUNNING shutdown");
    // As after a restart of swarmd.
    const next = new Play(play.machine.task);
    expect(next.resume()).toBe("shutdown");
    expect(next.finish("shutdown", unavailable)).toBe("");
    expect(next.pass(callRetryDelayMs)).toBe("shutdown");
    expect(next.finish("shutdown")).toBe("FAILED");
    expect(next.machine.task.status.err).toBe("unhealthy container: sick");
  });

  test.each([0, 143])("is SHUTDOWN when the engine's shutdown ends it with %i", (exitCode) => {
    const play = new Play({ status: { state: "RUNNING" } });
    play.resume();
    const exit = { exitCode, isInterrupted: true };
    expect(play.finish("wait", { type: "done", exit })).toBe("SHUTDOWN");
    expect(play.machine.task.status.err).toMatch(/^node fault: /);
  });

  test("is retried after a second if the executor is unavailable, and reports that once", () => {
    const play = new Play();
    play.resume();
    expect(play.finish("prepare", unavailable)).toBe("PREPARING");
    expect(play.machine.task.status.err).toBe("engine away");
    expect(play.pass(callRetryDelayMs - 1)).toBe("");
    expect(play.pass(1)).toBe("prepare");
    expect(play.finish("prepare", unavailable)).toBe("");
    expect(play.pass(callRetryDelayMs)).toBe("prepare");
    expect(play.finish("prepare")).toBe("READY STARTING start");
    expect(play.machine.task.status.err).toBe("");
  });

  test("skips the retry delay when its desired state changes", () => {
    const play = new Play();
    play.resume();
    play.finish("prepare", unavailable);
    expect(play.want("SHUTDOWN")).toBe("shutdown");
    expect(play.machine.nextDeadline()).toBeUndefined();
  });
});

describe("stopping a task", () => {
  test("cancels its wait and shuts it down", () => {
    const play = new Play({ status: { state: "RUNNING" } });
    play.resume();
    expect(play.want("SHUTDOWN")).toBe("cancel");
    expect(play.finish("wait", { type: "cancelled" })).toBe("shutdown");
    expect(play.finish("shutdown")).toBe("SHUTDOWN");
  });

  test("keeps its exit status if it exited before the cancellation", () => {
    const play = new Play({ status: { state: "RUNNING" } });
    play.resume();
    play.want("SHUTDOWN");
    expect(play.finish("wait", ended(3))).toBe("FAILED");
  });

  test("interrupts its preparation", () => {
    const play = new Play();
    play.resume();
    expect(play.want("SHUTDOWN")).toBe("cancel");
    expect(play.finish("prepare", refused("aborted"))).toBe("shutdown");
  });

  test("does not cancel it twice, or during shutdown", () => {
    const play = new Play({ status: { state: "RUNNING" } });
    play.resume();
    expect(play.want("SHUTDOWN")).toBe("cancel");
    expect(play.want("REMOVE")).toBe("");
    expect(play.finish("wait", { type: "cancelled" })).toBe("shutdown");
    expect(play.give({ type: "remove" })).toBe("");
    expect(play.finish("shutdown")).toBe("SHUTDOWN remove");
  });

  test("kills it if graceful shutdown fails permanently", () => {
    const play = new Play({ status: { state: "RUNNING" }, desiredState: "SHUTDOWN" });
    expect(play.resume()).toBe("shutdown");
    expect(play.finish("shutdown", refused("stuck"))).toBe("terminate");
    expect(play.finish("terminate")).toBe("SHUTDOWN");
  });

  test("changes nothing if it has already exited", () => {
    const play = new Play({ status: { state: "COMPLETE" } });
    expect(play.want("REMOVE")).toBe("");
    expect(play.machine.task.status.state).toBe("COMPLETE");
  });
});

describe("stopping a task on an overlay network", () => {
  const addresses = ["10.0.1.7/24"];
  const networks = [{ network: { id: "back" }, addresses }];
  const aDrainingPlay = (): Play => {
    const play = new Play({ status: { state: "RUNNING" }, networks });
    play.resume();
    play.want("SHUTDOWN");
    expect(play.finish("wait", { type: "cancelled" })).toBe("drain");
    return play;
  };

  test("keeps it running until it has drained, and a little longer", () => {
    const play = aDrainingPlay();
    expect(play.give({ type: "drained" })).toBe("");
    expect(play.pass(lingerMs - 1)).toBe("");
    expect(play.pass(1)).toBe("shutdown");
    expect(play.finish("shutdown")).toBe("SHUTDOWN");
  });

  test("stops it after the drain timeout if the response is missing or late", () => {
    const silent = aDrainingPlay();
    expect(silent.want("REMOVE")).toBe("");
    expect(silent.pass(drainMsMax - 1)).toBe("");
    expect(silent.pass(1)).toBe("shutdown");
    expect(silent.give({ type: "drained" })).toBe("");
    const late = aDrainingPlay();
    late.pass(drainMsMax - 1);
    late.give({ type: "drained" });
    expect(late.pass(1)).toBe("shutdown");
  });

  test("removes it immediately if it is no longer assigned", () => {
    expect(aDrainingPlay().give({ type: "remove" })).toBe("remove");
  });

  test("stops it immediately if it is not running yet or uses only local networks", () => {
    const starting = new Play({ status: { state: "STARTING" }, networks });
    starting.resume();
    starting.want("SHUTDOWN");
    expect(starting.finish("start", { type: "cancelled" })).toBe("shutdown");
    const spec = { driverConfig: { name: "bridge" } };
    const local = [{ network: { id: "local", spec }, addresses }];
    const alone = new Play({ status: { state: "RUNNING" }, networks: local });
    alone.resume();
    alone.want("SHUTDOWN");
    expect(alone.finish("wait", { type: "cancelled" })).toBe("shutdown");
  });
});

describe("removal", () => {
  test("waits for the operation in progress to end", () => {
    const play = new Play({ status: { state: "RUNNING" } });
    play.resume();
    expect(play.give({ type: "remove" })).toBe("cancel");
    expect(play.finish("wait", { type: "cancelled" })).toBe("remove");
    expect(play.finish("remove")).toBe("removed");
  });

  test("is retried until it succeeds", () => {
    const play = new Play({ status: { state: "FAILED" } });
    expect(play.give({ type: "remove" })).toBe("remove");
    expect(play.finish("remove", refused("device busy"))).toBe("");
    expect(play.pass(callRetryDelayMs)).toBe("remove");
    expect(play.finish("remove")).toBe("removed");
  });
});

describe("updates", () => {
  test("that lower the desired state are rejected", () => {
    const play = new Play({ desiredState: "SHUTDOWN", status: { state: "RUNNING" } });
    play.resume();
    expect(play.want("RUNNING")).toBe("");
    expect(play.machine.task.desiredState).toBe("SHUTDOWN");
  });

  test("that differ in version and status only are ignored", () => {
    const play = new Play({ status: { state: "RUNNING" } });
    play.resume();
    const task = aTask({ meta: { version: { index: 9 } }, status: { state: "FAILED" } });
    expect(play.give({ type: "update", task })).toBe("");
  });

  test("of the spec reach the controller before the wait resumes", () => {
    const play = new Play({ status: { state: "RUNNING" } });
    play.resume();
    const task = { ...play.machine.task, serviceId: "another" };
    expect(play.give({ type: "update", task })).toBe("cancel");
    expect(play.finish("wait", { type: "cancelled" })).toBe("update");
    expect(play.finish("update")).toBe("wait");
  });

  test("do not interrupt a preparation that is still needed", () => {
    const play = new Play({ desiredState: "READY" });
    play.resume();
    expect(play.want("RUNNING")).toBe("");
    expect(play.finish("prepare")).toBe("READY STARTING start");
  });
});

describe("dependencies", () => {
  test("that may still arrive are awaited", () => {
    const play = new Play();
    play.dependencies = { type: "awaited" };
    expect(play.resume()).toBe("ACCEPTED PREPARING");
    play.dependencies = { type: "present" };
    expect(play.resume()).toBe("prepare");
  });

  test("that will not arrive reject the task", () => {
    const play = new Play();
    play.dependencies = { type: "missing", message: "secret s was not sent" };
    expect(play.resume()).toBe("ACCEPTED PREPARING REJECTED");
    expect(play.machine.task.status.err).toBe("secret s was not sent");
  });
});

describe("a task in overtime", () => {
  const err = "unhealthy container: sick";
  const failed = { state: "FAILED", message: "starting", err };
  function outlastStartPeriod(): Play {
    const annotations = { labels: { "swarmkit.ts.overtime-ms": "60000" } };
    const play = new Play({ annotations, status: { state: "STARTING" } });
    play.resume();
    expect(play.machine.nextDeadline()).toBeUndefined();
    expect(play.finish("start", { ...refused(err), isUnhealthy: true })).toBe("STARTING start");
    return play;
  }

  test.each([1000, 60_000])("runs if its check passes after %i ms", (delayMs) => {
    const play = outlastStartPeriod();
    play.pass(delayMs);
    expect(play.finish("start")).toBe("RUNNING wait");
    expect(play.machine.task.status).toMatchObject({ message: "started", err: "" });
    expect(play.machine.nextDeadline()).toBeUndefined();
  });

  test("fails at the limit, which outlasts a restart of swarmd and an absent engine", () => {
    const play = new Play(outlastStartPeriod().machine.task);
    expect(play.pass(40_000)).toBe("start");
    expect(play.finish("start", unavailable)).toBe("");
    expect(play.pass(19_999)).toBe("start");
    expect(play.pass(1)).toBe("cancel");
    expect(play.finish("start", { type: "cancelled" })).toBe("shutdown");
    expect(play.finish("shutdown")).toBe("FAILED");
    expect(play.machine.task.status).toMatchObject(failed);
  });

  test("is never stopped if it is a cluster's member, which may be waiting for its peers", () => {
    const annotations = { labels: { "swarmkit.ts.cluster-member": "mq-1" } };
    const play = new Play({ annotations, status: { state: "STARTING" } });
    play.resume();
    expect(play.finish("start", { ...refused(err), isUnhealthy: true })).toBe("STARTING start");
    expect(play.pass(7 * 86_400_000)).toBe("");
    expect(play.finish("start")).toBe("RUNNING wait");
    expect(unhealthyMsMax(play.machine.task)).toBe(Number.POSITIVE_INFINITY);
  });

  test("keeps the check's output when a rollback stops it", () => {
    const play = outlastStartPeriod();
    expect(play.want("SHUTDOWN")).toBe("cancel");
    expect(play.finish("start", { type: "cancelled" })).toBe("shutdown");
    play.finish("shutdown");
    expect(play.machine.task.status).toMatchObject(failed);
  });
});

describe("an unhealthy task with the action unroute", () => {
  const unhealthy = { ...refused("unhealthy container: sick"), isUnhealthy: true };
  function unroute(limit: string): Play {
    const labels = {
      "swarmkit.ts.health-action": "unroute",
      "swarmkit.ts.health-restart-after": limit,
    };
    const play = new Play({ spec: { container: { labels } }, status: { state: "RUNNING" } });
    play.resume();
    expect(play.finish("wait", unhealthy)).toBe("RUNNING awaitRecovery");
    return play;
  }

  test("runs until it is told to stop, which is no failure", () => {
    const play = unroute("never");
    expect(play.machine.nextDeadline()).toBeUndefined();
    expect(play.want("SHUTDOWN")).toBe("cancel");
    expect(play.finish("awaitRecovery", { type: "cancelled" })).toBe("shutdown");
    expect(play.finish("shutdown")).toBe("SHUTDOWN");
  });

  test("fails when its container exits", () => {
    expect(unroute("never").finish("awaitRecovery", ended(1))).toBe("FAILED");
  });

  test("gets the whole limit again after a recovery, even one at the last moment", () => {
    const play = unroute("1m");
    expect(play.pass(60_000)).toBe("cancel");
    expect(play.finish("awaitRecovery")).toBe("RUNNING wait");
    expect(play.machine.task.status).toMatchObject({ message: "healthy again", err: "" });
    expect(play.finish("wait", unhealthy)).toBe("RUNNING awaitRecovery");
    expect(play.machine.nextDeadline()).toBe(play.now + 60_000);
  });

  test.each([
    [40_000, 20_000],
    [90_000, recoveryMsMin],
  ])("fails at the limit if swarmd restarts after %i ms", (downMs, leftMs) => {
    const play = new Play(unroute("1m").machine.task);
    expect(play.pass(downMs)).toBe("awaitRecovery");
    expect(play.pass(leftMs - 1)).toBe("");
    expect(play.pass(1)).toBe("cancel");
    expect(play.finish("awaitRecovery", { type: "cancelled" })).toBe("shutdown");
    const interrupted = new Play(play.machine.task);
    expect(play.finish("shutdown")).toBe("FAILED");
    expect(play.machine.task.status.err).toBe("unhealthy container: sick");
    interrupted.pass(downMs + leftMs);
    expect(interrupted.finish("awaitRecovery", ended(0))).toBe("FAILED");
  });

  test("is stopped at once if it belongs to a job", () => {
    const play = new Play({ ...unroute("never").machine.task, jobIteration: { index: 1 } });
    expect(play.resume()).toBe("shutdown");
  });
});

test.each([true, false])("a host has refused a task unless it may have run: %s", (mayHaveRun) => {
  const play = new Play({ status: { state: "READY" } });
  play.resume();
  play.finish("start", {
    type: "failed",
    message: hostFailurePrefix,
    isRetryable: false,
    mayHaveRun,
  });
  expect(wasRefusedByHost(play.machine.task.status)).toBe(!mayHaveRun);
});
