import { getCodec } from "@swarmkit/proto";
import type { Assignment, AssignmentChange, Task } from "@swarmkit/proto/types";
import { expect, test } from "vitest";
import { aTask, testEpoch } from "../../testing/builders.ts";
import type { CallOutcome, ControllerCall } from "./call.ts";
import type { ResourceOutcome } from "./node-resource.ts";
import { Worker, type WorkerEffect, type WorkerInput } from "./worker.ts";

const volume = getCodec("VolumeAssignment").create({
  id: "v1",
  volumeId: "disk-1",
  driver: { name: "disks" },
  secrets: [{ key: "password", secret: "s1" }],
});
const data = new Uint8Array([1, 2]);
const secret = getCodec("Secret").create({ id: "s1", spec: { annotations: { name: "s1" }, data } });
const task = aTask({
  id: "t1",
  status: { state: "ASSIGNED" },
  volumes: [{ id: "v1", source: "data", target: "/data" }],
});

const update = (assignment: Assignment): AssignmentChange => ({ action: "UPDATE", assignment });
const remove = (assignment: Assignment): AssignmentChange => ({ action: "REMOVE", assignment });

class Play {
  readonly worker = new Worker();
  now = testEpoch;
  effects: readonly WorkerEffect[] = [];

  /** Calls and releases that come of it: `publish v1`, `prepare t1`. */
  give(input: WorkerInput): readonly string[] {
    this.effects = this.worker.step(input, this.now);
    return this.effects.flatMap((effect) => {
      if (effect.type === "call") return `${effect.call} ${effect.taskId}`;
      if (effect.type === "resource-call") return `${effect.call} ${effect.id}`;
      return effect.type === "resource-released" ? `released ${effect.id}` : [];
    });
  }

  assign(set: "COMPLETE" | "INCREMENTAL", ...changes: readonly AssignmentChange[]) {
    return this.give({ type: "assignments", set, changes });
  }

  finishVolume(outcome: ResourceOutcome): readonly string[] {
    return this.give({ type: "resource-call-finished", kind: "volume", id: "v1", outcome });
  }

  finish(call: ControllerCall, outcome: Partial<CallOutcome> = {}): readonly string[] {
    const done = { type: "done", ...outcome } as CallOutcome;
    return this.give({ type: "call-finished", taskId: "t1", call, outcome: done });
  }

  status(): Task["status"] | undefined {
    return this.worker.tasks()[0]?.status;
  }
}

const mounted = { ok: true, path: "/mnt/v1" } as const;

/** A task that runs with its volume. */
function running(): Play {
  const play = new Play();
  play.assign("COMPLETE", update({ secret }), update({ volume }), update({ task }));
  play.finishVolume(mounted);
  play.finish("prepare");
  play.finish("start");
  return play;
}

test("a task waits for its volume, and gets its mount path", () => {
  const play = new Play();
  expect(play.assign("COMPLETE", update({ task }))).toEqual([]);
  expect(play.status()?.state).toBe("PREPARING");
  expect(play.assign("INCREMENTAL", update({ volume }), update({ secret }))).toEqual([
    "publish v1",
  ]);
  expect(play.effects).toMatchObject([
    { type: "resource-call", volume, secrets: new Map([["password", data]]) },
  ]);
  expect(play.finishVolume(mounted)).toEqual(["prepare t1"]);
  const call = play.effects.find(({ type }) => type === "call");
  expect(call).toMatchObject({ dependencies: { volumePaths: new Map([["v1", "/mnt/v1"]]) } });
});

test("a task that was prepared before its host lost power does not start without its volume", () => {
  const play = new Play();
  const prepared = { ...task, status: { ...task.status, state: "READY" } } as const;
  play.give({ type: "restore", tasks: [{ task: prepared, isAssigned: true }] });
  expect(play.effects.filter(({ type }) => type === "call")).toEqual([]);
  expect(play.status()?.state).toBe("STARTING");
  expect(play.assign("COMPLETE", update({ volume }), update({ task }))).toEqual(["publish v1"]);
  expect(play.finishVolume(mounted)).toEqual(["start t1"]);
});

test("a failed mount is retried, and the task reports why it is waiting", () => {
  const play = new Play();
  play.assign("COMPLETE", update({ volume }), update({ task }));
  expect(play.finishVolume({ ok: false, message: "no such disk" })).toEqual([]);
  expect(play.status()?.err).toBe("volume data cannot be mounted yet: no such disk");
  expect(play.worker.nextDeadline()).toBe(testEpoch + 200);
  play.now += 200;
  expect(play.give({ type: "tick" })).toEqual(["publish v1"]);
  expect(play.worker.nextDeadline()).toBeUndefined();
  play.finishVolume(mounted);
  play.finish("prepare");
  expect(play.status()).toMatchObject({ state: "STARTING", err: "" });
});

test("a volume is released and reported when its last local task has stopped", () => {
  const play = running();
  expect(play.assign("INCREMENTAL", remove({ volume }))).toEqual([]);
  expect(play.worker.nextDeadline()).toBeUndefined();
  expect(play.finish("wait", { exit: { exitCode: 0 } } as Partial<CallOutcome>)).toEqual([
    "unpublish v1",
  ]);
  expect(play.finishVolume({ ok: false, message: "busy" })).toEqual([]);
  play.now += 200;
  expect(play.give({ type: "tick" })).toEqual(["unpublish v1"]);
  expect(play.finishVolume({ ok: true })).toEqual(["released v1"]);
  expect(play.give({ type: "tick" })).toEqual([]);
});

test("a volume that is reassigned before it is released is mounted again", () => {
  const play = new Play();
  play.assign("COMPLETE", update({ volume }));
  play.finishVolume(mounted);
  expect(play.assign("INCREMENTAL", remove({ volume }))).toEqual(["unpublish v1"]);
  expect(play.assign("INCREMENTAL", update({ volume }))).toEqual([]);
  expect(play.finishVolume({ ok: true })).toEqual(["publish v1"]);
});

test("an agent releases an unknown volume on request", () => {
  const play = new Play();
  expect(play.assign("COMPLETE", remove({ volume }))).toEqual(["unpublish v1"]);
});

test("a volume that was released and mounted again is unmounted for its next release", () => {
  const play = new Play();
  play.assign("COMPLETE", remove({ volume }));
  play.finishVolume({ ok: true });
  play.assign("INCREMENTAL", update({ volume }));
  play.finishVolume(mounted);
  expect(play.assign("INCREMENTAL", remove({ volume }))).toEqual(["unpublish v1"]);
});

test("volumes missing from a complete set are released, and so are all when the node leaves", () => {
  const play = new Play();
  play.assign("COMPLETE", update({ volume }));
  play.finishVolume(mounted);
  expect(play.assign("COMPLETE")).toEqual(["unpublish v1"]);
  const leaving = new Play();
  leaving.assign("COMPLETE", update({ volume }));
  leaving.finishVolume(mounted);
  expect(leaving.give({ type: "leave" })).toEqual(["unpublish v1"]);
  leaving.finishVolume({ ok: true });
  expect(leaving.effects.at(-1)).toEqual({ type: "left" });
});

test.for([{ ok: true }, { ok: false, message: "busy" }] as const)(
  "a volume that returns during its release is mounted again before a task gets it (%o)",
  (outcome) => {
    const play = new Play();
    play.assign("COMPLETE", update({ volume }));
    play.finishVolume(mounted);
    expect(play.assign("INCREMENTAL", remove({ volume }))).toEqual(["unpublish v1"]);
    expect(play.assign("INCREMENTAL", update({ volume }), update({ task }))).toEqual([]);
    const calls = play.finishVolume(outcome);
    play.now += 1000;
    expect([...calls, ...play.give({ type: "tick" })]).toEqual(["publish v1"]);
    expect(play.finishVolume(mounted)).toEqual(["prepare t1"]);
  },
);
