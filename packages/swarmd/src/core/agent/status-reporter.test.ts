import type { TaskState } from "@swarmkit/proto/types";
import { describe, expect, test } from "vitest";
import { aTask } from "../../testing/builders.ts";
import {
  progressWaitMs,
  type ReporterInput,
  StatusReporter,
  statusBatchTasksMax,
  statusWaitMs,
} from "./status-reporter.ts";

const failures = {
  accepted: undefined,
  refused: { code: "not-found", message: "no such task" },
  failed: { code: "unavailable", message: "lost" },
} as const;

class Play {
  readonly reporter = new StatusReporter();
  batch = 0;
  now = 0;

  give(input: ReporterInput): string[] {
    return this.reporter.step(input, this.now).map((effect) => {
      if (effect.type === "fail-session") return `fail-session: ${effect.message}`;
      this.batch = effect.batch;
      return effect.request.updates
        .map(({ taskId, status }) => `${taskId} ${status?.state}`)
        .join(", ");
    });
  }

  status(id: string, state: TaskState): string[] {
    return this.give({ type: "status", task: aTask({ id, status: { state } }) });
  }

  register(...tasks: readonly (readonly [string, TaskState])[]): string[] {
    for (const [id, state] of tasks) this.status(id, state);
    return this.give({ type: "registered", sessionId: "session-1" });
  }

  /** Lets time pass up to the reporter's deadline, if it has one. */
  wait(): string[] {
    const deadline = this.reporter.nextDeadline();
    if (deadline === undefined) return ["nothing to wait for"];
    this.now = deadline;
    return this.give({ type: "tick" });
  }

  sent(outcome: keyof typeof failures, batch: number = this.batch): string[] {
    return this.give({ type: "statuses-answered", batch, failure: failures[outcome] });
  }
}

describe("the status reporter", () => {
  test("sends nothing before there is a session, then everything in one batch", () => {
    const play = new Play();
    expect(play.status("a", "ACCEPTED")).toEqual([]);
    expect(play.register(["a", "PREPARING"], ["b", "RUNNING"])).toEqual(["a PREPARING, b RUNNING"]);
  });

  test("keeps one request in flight and sends only the latest status of each task", () => {
    const play = new Play();
    play.register();
    expect(play.status("a", "RUNNING")).toEqual([]);
    expect(play.wait()).toEqual(["a RUNNING"]);
    expect(play.status("b", "RUNNING")).toEqual([]);
    expect(play.status("c", "STARTING")).toEqual([]);
    expect(play.status("a", "FAILED")).toEqual([]);
    expect(play.status("c", "RUNNING")).toEqual([]);
    expect(play.wait()).toEqual(["nothing to wait for"]);
    expect(play.sent("accepted")).toEqual([]);
    expect(play.wait()).toEqual(["a FAILED, b RUNNING, c RUNNING"]);
    expect(play.sent("accepted")).toEqual([]);
    expect(play.wait()).toEqual(["nothing to wait for"]);
  });

  test("delays a task's startup states briefly to coalesce them", () => {
    const play = new Play();
    play.register();
    expect(play.status("a", "ACCEPTED")).toEqual([]);
    play.now = 10;
    expect(play.status("a", "PREPARING")).toEqual([]);
    expect(play.wait()).toEqual(["a PREPARING"]);
    expect(play.now).toBe(progressWaitMs);
    expect(play.sent("accepted")).toEqual([]);
    expect(play.status("a", "STARTING")).toEqual([]);
    expect(play.status("a", "RUNNING")).toEqual([]);
    expect(play.wait()).toEqual(["a RUNNING"]);
    expect(play.now).toBe(progressWaitMs + statusWaitMs);
  });

  test("does not apply the startup delay to a status with an error", () => {
    const play = new Play();
    play.register();
    const task = aTask({ id: "a", status: { state: "PREPARING", err: "no such image" } });
    expect(play.give({ type: "status", task })).toEqual([]);
    expect(play.wait()).toEqual(["a PREPARING"]);
    expect(play.now).toBe(statusWaitMs);
  });

  test("never lets a lower state replace a higher one", () => {
    const play = new Play();
    play.status("a", "RUNNING");
    play.status("a", "STARTING");
    expect(play.register()).toEqual(["a RUNNING"]);
  });

  test("splits reports that exceed the batch size", () => {
    const play = new Play();
    const tasks = Array.from(
      { length: statusBatchTasksMax + 1 },
      (_, index) => [`t${index}`, "RUNNING"] as const,
    );
    expect(play.register(...tasks)[0]?.split(", ")).toHaveLength(statusBatchTasksMax);
    expect(play.sent("accepted")).toEqual([`t${statusBatchTasksMax} RUNNING`]);
  });

  test("drops a task that the manager does not know", () => {
    const play = new Play();
    play.register(["a", "RUNNING"]);
    expect(play.sent("refused")).toEqual([]);
  });

  test("isolates the rejected status of a batch by sending each separately", () => {
    const play = new Play();
    play.register(["a", "RUNNING"], ["b", "RUNNING"]);
    expect(play.sent("refused")).toEqual(["a RUNNING"]);
    expect(play.sent("refused")).toEqual(["b RUNNING"]);
    expect(play.sent("accepted")).toEqual([]);
  });
});

describe("a failed report", () => {
  test("ends the session, and all statuses are resent in the next one", () => {
    const play = new Play();
    play.register(["a", "RUNNING"]);
    expect(play.sent("failed")).toEqual(["fail-session: lost"]);
    expect(play.give({ type: "session-lost" })).toEqual([]);
    expect(play.register(["a", "RUNNING"])).toEqual(["a RUNNING"]);
  });

  test("ignores a response from a lost session, even if its ID is reused", () => {
    const play = new Play();
    play.register(["a", "RUNNING"]);
    const late = play.batch;
    play.give({ type: "session-lost" });
    play.register(["a", "RUNNING"]);
    expect(play.sent("failed", late)).toEqual([]);
    expect(play.sent("accepted")).toEqual([]);
  });

  test("is not retried for a removed task", () => {
    const play = new Play();
    play.status("a", "FAILED");
    play.give({ type: "forget", taskId: "a" });
    expect(play.register()).toEqual([]);
  });
});

describe("the first complete set of a session", () => {
  const running = (id: string) => aTask({ id, status: { state: "RUNNING", message: "started" } });
  const stored = (id: string, init: object) => ({
    ...running(id),
    status: { ...running(id).status, appliedBy: "leader", ...init },
  });
  const own = ["same", "behind", "other", "gone"].map(running);
  const told = [
    stored("same", {}),
    stored("behind", { state: "STARTING" }),
    stored("other", { message: "older" }),
  ];

  test("triggers a resend of only the statuses that the manager lacks", () => {
    const play = new Play();
    expect(play.register()).toEqual([]);
    play.give({ type: "complete-set", told, own });
    expect(play.wait()).toEqual(["behind RUNNING, other RUNNING"]);
  });

  test("is the only one that is compared until the next session", () => {
    const play = new Play();
    play.register();
    play.give({ type: "complete-set", told: own, own });
    play.give({ type: "complete-set", told, own });
    expect(play.wait()).toEqual(["nothing to wait for"]);
    play.give({ type: "session-lost" });
    play.register();
    play.give({ type: "complete-set", told, own });
    expect(play.wait()).toEqual(["behind RUNNING, other RUNNING"]);
  });
});
