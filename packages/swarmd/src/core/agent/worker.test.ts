import type { AssignmentChange, DeepPartial, Task } from "@swarmkit/proto/types";
import { describe, expect, test } from "vitest";
import { aTask, testEpoch } from "../../testing/builders.ts";
import { countSteps } from "../../testing/count-steps.ts";
import type { ControllerCall } from "./call.ts";
import { withoutCredentials } from "./registry-credentials.ts";
import { callRetryDelayMs } from "./task-machine.ts";
import { strayLookDelayMs, tracesRetryDelayMs, Worker, type WorkerInput } from "./worker.ts";

/** A worker with what it said, one phrase per effect. */
class Play {
  readonly worker = new Worker();
  now = testEpoch;

  give(input: WorkerInput): string[] {
    return this.worker.step(input, this.now).flatMap((effect) => {
      switch (effect.type) {
        case "call":
          return `${effect.call} ${effect.taskId}`;
        case "store":
          return effect.stored.isAssigned ? [] : `unassign ${effect.stored.task.id}`;
        case "report":
          return `${effect.task.id} ${effect.task.status.state}`;
        case "cancel":
        case "forget":
        case "remove-orphan":
          return `${effect.type} ${effect.taskId}`;
        default:
          return effect.type;
      }
    });
  }

  complete(...changes: readonly AssignmentChange[]): string[] {
    return this.give({ type: "assignments", set: "COMPLETE", changes });
  }

  increment(...changes: readonly AssignmentChange[]): string[] {
    return this.give({ type: "assignments", set: "INCREMENTAL", changes });
  }

  finish(taskId: string, call: ControllerCall): string[] {
    return this.give({ type: "call-finished", taskId, call, outcome: { type: "done" } });
  }
}

function anAssigned(id: string, init: DeepPartial<Task> = {}): Task {
  return aTask({ id, status: { state: "ASSIGNED" }, ...init });
}

const update = (task: Task): AssignmentChange => ({ action: "UPDATE", assignment: { task } });
const remove = (id: string): AssignmentChange => ({
  action: "REMOVE",
  assignment: { task: aTask({ id }) },
});

describe("a complete set", () => {
  test("starts new tasks, removes unlisted ones, and scans for orphaned containers", () => {
    const play = new Play();
    play.complete(update(anAssigned("a")));
    expect(play.complete(update(anAssigned("b")))).toEqual([
      "prepare b",
      "b PREPARING",
      "unassign a",
      "cancel a",
      "list-traces",
    ]);
  });

  test("does not touch tasks that it lists again", () => {
    const play = new Play();
    play.complete(update(anAssigned("a")));
    expect(play.complete(update(anAssigned("a")))).toEqual(["list-traces"]);
  });
});

describe("a task whose predecessor is stopping", () => {
  function replace(labels: Record<string, string>, end: (old: Task) => AssignmentChange) {
    const parts = { slot: 1, serviceAnnotations: { name: "db", labels } };
    const old = aTask({ ...parts, id: "old", serviceId: "first", status: { state: "RUNNING" } });
    const play = new Play();
    play.complete(update(old));
    play.increment(update(anAssigned("new", { ...parts, serviceId: "second" })), end(old));
    play.give({
      type: "call-finished",
      taskId: "old",
      call: "wait",
      outcome: { type: "cancelled" },
    });
    return { play, effects: play.finish("new", "prepare") };
  }

  test.each([
    ["remove", (old: Task) => remove(old.id)],
    ["shutdown", (old: Task) => update({ ...old, desiredState: "SHUTDOWN" })],
  ] as const)("waits for its %s if the volumes are sticky", (call, end) => {
    const { play, effects } = replace({ "swarmkit.ts.sticky-volumes": "true" }, end);
    expect(effects).not.toContain("start new");
    expect(play.finish("old", call)).toContain("start new");
  });

  test("starts at once otherwise", () => {
    expect(replace({}, ({ id }) => remove(id)).effects).toContain("start new");
  });
});

describe("registry credentials", () => {
  const private1 = { spec: { container: { pullOptions: { registryAuth: "secret" } } } };

  /** A restart, with what the journal keeps of the task. */
  function restored(task: Task): Play {
    const play = new Play();
    const tasks = [{ task: withoutCredentials(task), isAssigned: true }];
    play.give({ type: "restore", tasks });
    return play;
  }

  test("are awaited after a restart by a task that has not pulled its image", () => {
    const task = anAssigned("a", { ...private1, status: { state: "PREPARING" } });
    const play = restored(task);
    expect(play.give({ type: "tick" })).toEqual([]);
    expect(play.complete(update(task))).toEqual(["prepare a", "list-traces"]);
  });

  test("cause no update of a running task when they are resent", () => {
    const task = anAssigned("a", { ...private1, status: { state: "RUNNING" } });
    expect(restored(task).complete(update(task))).toEqual(["list-traces"]);
  });
});

describe("incremental assignments", () => {
  test("add and remove without touching the rest", () => {
    const play = new Play();
    play.complete(update(anAssigned("a")), update(anAssigned("b")));
    expect(play.increment(update(anAssigned("c")), remove("a"))).toEqual([
      "prepare c",
      "c PREPARING",
      "unassign a",
      "cancel a",
    ]);
  });

  test("that remove an unknown task clean up what a crash may have left of it", () => {
    expect(new Play().increment(remove("gone"))).toEqual(["remove-orphan gone"]);
  });

  test("that reassign a task during its removal restart it from scratch", () => {
    const play = new Play();
    play.complete(update(anAssigned("a", { status: { state: "FAILED" } })));
    expect(play.increment(remove("a"))).toEqual(["unassign a", "remove a"]);
    expect(play.increment(update(anAssigned("a")))).toEqual([]);
    expect(play.finish("a", "remove")).toEqual(["forget a", "prepare a", "a PREPARING"]);
  });
});

describe("after a restart", () => {
  test("stored tasks resume, and interrupted removals complete", () => {
    const tasks = [
      { task: anAssigned("a", { status: { state: "RUNNING" } }), isAssigned: true },
      { task: anAssigned("b", { status: { state: "RUNNING" } }), isAssigned: false },
    ];
    const effects = new Play().give({ type: "restore", tasks });
    expect(effects).toEqual(["wait a", "unassign b", "remove b"]);
  });

  test("the stored status takes precedence over the manager's", () => {
    const play = new Play();
    const task = anAssigned("a", { status: { state: "RUNNING" } });
    play.give({ type: "restore", tasks: [{ task, isAssigned: true }] });
    expect(play.complete(update(anAssigned("a")))).toEqual(["list-traces"]);
    expect(play.worker.tasks().map(({ status }) => status.state)).toEqual(["RUNNING"]);
  });

  test.each([
    ["RUNNING", "start a"],
    ["SHUTDOWN", "shutdown a"],
  ] as const)("a writer that has yet to start waits to hear of %s", (desiredState, call) => {
    const play = new Play();
    const task = anAssigned("a", {
      status: { state: "STARTING" },
      spec: { container: { mounts: [{ type: "VOLUME", source: "data", target: "/data" }] } },
    });
    expect(play.give({ type: "restore", tasks: [{ task, isAssigned: true }] })).toEqual([]);
    expect(play.complete(update({ ...task, desiredState }))).toContain(call);
  });

  test("a task whose secret has not come yet waits for the first complete set", () => {
    const play = new Play();
    const task = aTask({
      id: "a",
      status: { state: "PREPARING" },
      spec: { container: { secrets: [{ secretId: "s1", secretName: "key" }] } },
    });
    expect(play.give({ type: "restore", tasks: [{ task, isAssigned: true }] })).toEqual([]);
    const secret = { id: "s1" } as NonNullable<AssignmentChange["assignment"]>["secret"];
    const changes: AssignmentChange[] = [
      update(task),
      { action: "UPDATE", assignment: { secret } },
    ];
    expect(play.complete(...changes)).toEqual(["prepare a", "list-traces"]);
  });
});

describe("dependencies", () => {
  test("missing from a complete set reject the task, and the error names them", () => {
    const play = new Play();
    const spec = { container: { configs: [{ configId: "c1", configName: "web.conf" }] } };
    const task = anAssigned("a", { spec });
    expect(play.complete(update(task))).toEqual(["a REJECTED", "list-traces"]);
    expect(play.worker.tasks()[0]?.status.err).toContain("config web.conf was not sent");
  });
});

describe("orphaned containers", () => {
  test("of unknown tasks are removed after the complete set, and those of known tasks are kept", () => {
    const play = new Play();
    const traces = ["a", "b"].map((taskId) => ({ taskId, isRunning: true }));
    expect(play.give({ type: "traces-listed", traces })).toEqual([]);
    play.complete(update(anAssigned("a")));
    expect(play.give({ type: "traces-listed", traces })).toEqual(["remove-orphan b"]);
  });

  test("of a terminated task are stopped without changing its status", () => {
    const play = new Play();
    const status = { state: "FAILED", err: "task: non-zero exit (143)" } as const;
    play.complete(update(anAssigned("a", { status })));
    const running = { type: "traces-listed", traces: [{ taskId: "a", isRunning: true }] } as const;
    expect(play.give(running)).toEqual(["shutdown a"]);
    const outcome = { type: "failed", message: "away", isRetryable: true } as const;
    expect(play.give({ type: "call-finished", taskId: "a", call: "shutdown", outcome })).toEqual(
      [],
    );
    play.now += callRetryDelayMs;
    expect(play.give({ type: "tick" })).toEqual(["shutdown a"]);
    expect(play.finish("a", "shutdown")).toEqual([]);
    expect(play.worker.tasks()[0]?.status).toMatchObject(status);
  });

  test("are scanned for once, shortly after any number of hints", () => {
    const play = new Play();
    expect(play.give({ type: "strays-possible" })).toEqual([]);
    play.now += strayLookDelayMs;
    expect(play.give({ type: "strays-possible" })).toEqual([]);
    expect(play.give({ type: "tick" })).toEqual(["list-traces"]);
    expect(play.worker.nextDeadline()).toBeUndefined();
  });

  test("are scanned for again after a failure", () => {
    const play = new Play();
    play.give({ type: "traces-failed" });
    play.now += tracesRetryDelayMs;
    expect(play.worker.nextDeadline()).toBe(play.now);
    expect(play.give({ type: "tick" })).toEqual(["list-traces"]);
    expect(play.worker.nextDeadline()).toBeUndefined();
  });
});

describe("retries", () => {
  test("fire at the earliest deadline of all tasks", () => {
    const play = new Play();
    play.complete(update(anAssigned("a")), update(anAssigned("b")));
    const outcome = { type: "failed", message: "away", isRetryable: true } as const;
    play.give({ type: "call-finished", taskId: "b", call: "prepare", outcome });
    expect(play.worker.nextDeadline()).toBe(testEpoch + callRetryDelayMs);
    play.now += callRetryDelayMs;
    expect(play.give({ type: "tick" })).toEqual(["prepare b"]);
  });
});

describe("leaving the swarm", () => {
  test("removes every task, signals completion, and accepts no new tasks", () => {
    const play = new Play();
    play.complete(update(anAssigned("a", { status: { state: "FAILED" } })));
    expect(play.give({ type: "leave" })).toEqual(["unassign a", "remove a"]);
    expect(play.increment(update(anAssigned("b")))).toEqual([]);
    expect(play.finish("a", "remove")).toEqual(["forget a", "left"]);
  });

  test("completes immediately without tasks", () => {
    expect(new Play().give({ type: "leave" })).toEqual(["left"]);
  });
});

test("a task transition costs the same with 1,000 tasks as with 10", () => {
  const [few = 0, many] = [10, 1000].map((count) => {
    const play = new Play();
    play.complete(...Array.from({ length: count }, (_, number) => update(anAssigned(`${number}`))));
    return countSteps(() => {
      play.finish("0", "prepare");
      play.worker.nextDeadline();
    });
  });
  expect(many).toBeLessThan(1.5 * few);
});
