// Which of session, worker and status reporter hears what of the others.
import { getCodec } from "@swarmkit/proto";
import type { Assignment, AssignmentChange, SessionMessage } from "@swarmkit/proto/types";
import { beforeEach, expect, test } from "vitest";
import { aNode, aTask, testEpoch } from "../../testing/builders.ts";
import { AgentCore, type AgentEffect, type AgentInput } from "./agent-core.ts";
import { progressWaitMs } from "./status-reporter.ts";

const description = { hostname: "host-1", fips: false, csiInfo: [] };
const welcome: SessionMessage = {
  sessionId: "session-1",
  node: aNode(),
  managers: [],
  networkBootstrapKeys: [],
  RootCA: new Uint8Array(),
};
const reset = { code: "unavailable", message: "connection reset" } as const;
const task = aTask({ id: "a", status: { state: "ASSIGNED" } });
const volume = getCodec("VolumeAssignment").create({ id: "v1", driver: { name: "disks" } });

const update = (assignment: Assignment): AssignmentChange => ({ action: "UPDATE", assignment });
const remove = (assignment: Assignment): AssignmentChange => ({ action: "REMOVE", assignment });

let core: AgentCore;
let now: number;
let epoch: number;
let batch: number;
/** Of the assignments. */
let version: number;

beforeEach(() => {
  core = new AgentCore({ prng: () => 0.5 });
  now = testEpoch;
  epoch = 0;
  batch = 0;
  version = 0;
});

/** What the host is asked for, one phrase each; `failed` and the like are of the newest connection. */
function give(input: AgentInput): string[] {
  return core.step(input, now).map(toPhrase);
}

function toPhrase(effect: AgentEffect): string {
  if ("epoch" in effect) epoch = effect.epoch;
  if (effect.type === "send-statuses") {
    batch = effect.batch;
    const statuses = effect.request.updates.map(({ taskId, status }) => [taskId, status?.state]);
    return `report ${statuses.join(" ").replaceAll(",", " ")}`;
  }
  if (effect.type === "call") return `${effect.call} ${effect.taskId}`;
  return effect.type;
}

function pass(durationMs: number): string[] {
  now += durationMs;
  return give({ type: "tick" });
}

function connect(): string[] {
  give({ type: "described", description });
  give({ type: "connected", epoch });
  return give({ type: "session-message", epoch, message: welcome });
}

function assign(...changes: readonly AssignmentChange[]): string[] {
  const type = version === 0 ? "COMPLETE" : "INCREMENTAL";
  const appliesTo = version === 0 ? "" : `${version}`;
  version += 1;
  const message = { type, appliesTo, resultsIn: `${version}`, changes } as const;
  return give({ type: "assignments-message", epoch, stream: 1, message });
}

/** An agent in a session that has this task. */
function startWithTask(): void {
  give({ type: "start", tasks: [] });
  connect();
  assign(update({ task }));
}

test("journaled tasks resume before the agent connects, and are then reported", () => {
  const tasks = [{ task, isAssigned: true }];
  expect(give({ type: "start", tasks })).toEqual([
    "store",
    "prepare a",
    "task-changed",
    "describe",
  ]);
  expect(connect()).toEqual([
    "report a PREPARING",
    "registered",
    "send-heartbeat",
    "configure",
    "observe",
    "open-assignments",
  ]);
});

test("task status is reported in the current session, or else in the next one", () => {
  startWithTask();
  expect(pass(progressWaitMs)).toEqual(["report a PREPARING"]);
  expect(give({ type: "failed", epoch, ...reset })).toEqual(["close", "session-failed"]);
  const outcome = { type: "failed", message: "no such image", isRetryable: false } as const;
  give({ type: "call-finished", taskId: "a", call: "prepare", outcome });
  expect(pass(progressWaitMs)).toEqual(["describe"]);
  expect(connect()).toContain("report a REJECTED");
});

test("a status that a lost leader acknowledged but did not store is sent again", () => {
  startWithTask();
  pass(progressWaitMs);
  give({ type: "statuses-answered", batch, failure: undefined });
  give({ type: "failed", epoch, ...reset });
  pass(progressWaitMs);
  expect(connect()).not.toContain("report a PREPARING");
  version = 0;
  assign(update({ task }));
  expect(pass(progressWaitMs)).toEqual(["report a PREPARING"]);
});

test("a rejected report keeps the session, and a failed report ends it", () => {
  startWithTask();
  pass(progressWaitMs);
  const refusal = { code: "not-found", message: "no such task" } as const;
  expect(give({ type: "statuses-answered", batch, failure: refusal })).toEqual([]);
  give({ type: "call-finished", taskId: "a", call: "prepare", outcome: { type: "done" } });
  expect(pass(progressWaitMs)).toEqual(["report a STARTING"]);
  const effects = core.step({ type: "statuses-answered", batch, failure: reset }, now);
  expect(effects).toMatchObject([{ type: "close" }, { type: "session-failed", ...reset }]);
});

test("a removed task is no longer reported", () => {
  startWithTask();
  assign(remove({ task }));
  give({ type: "call-finished", taskId: "a", call: "prepare", outcome: { type: "cancelled" } });
  const removed = { taskId: "a", call: "remove", outcome: { type: "done" } } as const;
  expect(give({ type: "call-finished", ...removed })).toEqual(["forget"]);
  expect(core.tasks()).toEqual([]);
  expect(pass(progressWaitMs)).toEqual([]);
});

test("a released volume is reported to the current manager, if any", () => {
  give({ type: "start", tasks: [] });
  connect();
  const released = {
    type: "resource-call-finished",
    kind: "volume",
    id: "v1",
    outcome: { ok: true },
  } as const;
  assign(remove({ volume }));
  const [effect] = core.step(released, now);
  const updates = [{ id: "v1", unpublished: true }];
  const request = { sessionId: "session-1", updates };
  expect(effect).toEqual({ type: "send-volume-statuses", epoch, request });
  assign(remove({ volume: { ...volume, id: "v2" } }));
  give({ type: "failed", epoch, ...reset });
  expect(give({ ...released, id: "v2" })).toEqual([]);
});

test("a release that a replaced session did not report is reported without calling the plugin again", () => {
  give({ type: "start", tasks: [] });
  connect();
  expect(assign(remove({ volume }))).toContain("resource-call");
  give({ type: "described", description: { ...description, hostname: "renamed" } });
  give({ type: "resource-call-finished", kind: "volume", id: "v1", outcome: { ok: true } });
  connect();
  version = 0;
  expect(assign(remove({ volume }))).toEqual(["list-traces", "send-volume-statuses"]);
});

test("a session that the node replaces does not count as a failure", () => {
  startWithTask();
  const renamed = { ...description, hostname: "renamed" };
  expect(give({ type: "described", description: renamed })).toEqual([
    "close",
    "session-replaced",
    "connect",
  ]);
});

test("a stopped agent makes no more requests", () => {
  startWithTask();
  expect(give({ type: "stop" })).toEqual(["close"]);
  expect(core.nextDeadline()).toBeUndefined();
  expect(
    give({ type: "call-finished", taskId: "a", call: "prepare", outcome: { type: "cancelled" } }),
  ).toEqual([]);
});
