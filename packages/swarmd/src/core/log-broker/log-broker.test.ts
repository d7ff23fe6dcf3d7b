import type { Task, TaskState } from "@swarmkit/proto/types";
import { beforeEach, describe, expect, test } from "vitest";
import { aNode, aService, aTask } from "../../testing/builders.ts";
import { LogWorld, textsOf } from "../../testing/log-world.ts";
import { startRun } from "../releases/runs.ts";
import {
  attemptsMax,
  connectMsMax,
  reasonCharactersMax,
  silenceMsMax,
  subscriptionsMax,
} from "./limits.ts";
import { missingOutput } from "./missing-output.ts";

const preamble =
  "warning: incomplete log stream. some logs could not be retrieved for the following reasons: ";

let world: LogWorld;
beforeEach(() => {
  world = new LogWorld();
  world.harness.create("node", aNode({ id: "n1" }), aNode({ id: "n2" }));
  world.harness.create("task", aTaskOn("n1", "a", 1), aTaskOn("n2", "b", 2));
});

function aTaskOn(nodeId: string, id: string, slot: number, state: TaskState = "RUNNING"): Task {
  return aTask({ id, nodeId, slot, status: { state } });
}

function refuse(selector: object | undefined, options: object = {}): unknown {
  return () => world.subscribe(selector as object, options);
}

describe("a subscription", () => {
  test.each([
    [undefined, {}, "log selector must be provided"],
    [{}, {}, "log selector must not be empty"],
    [{ taskIds: ["a"] }, { tail: 1 }, /^tail relative to start of logs not supported/],
  ])("of %j with %j is refused", (selector, options, reason) => {
    expect(refuse(selector, options)).toThrow(reason);
  });

  test("reaches only the nodes where the service's tasks have run", () => {
    world.harness.create("node", aNode({ id: "n3" }), aNode({ id: "n4" }));
    world.harness.create("task", aTaskOn("n3", "c", 3, "PREPARING"));
    world.harness.create("task", aTask({ id: "d", nodeId: "n4", serviceId: "other" }));
    for (const nodeId of ["n1", "n2", "n3", "n4"]) world.listen(nodeId);
    world.subscribe({ serviceIds: ["service-1"] }, { tail: -11 });
    expect([...world.told.keys()]).toEqual(["n1", "n2"]);
    expect(world.wanted("n1")).toMatchObject([
      { selector: { serviceIds: ["service-1"] }, options: { follow: false, tail: -11 } },
    ]);
  });

  test("always has options: SwarmKit's agents crash without them", () => {
    world.listen("n1");
    world.subscribe({ taskIds: ["a"] }, undefined);
    expect(world.wanted("n1")[0]?.options).toMatchObject({ follow: false, tail: 0 });
  });

  test("ends when every node is done, and is then closed on the nodes", () => {
    world.listen("n1");
    world.listen("n2");
    const subscriber = world.subscribe({ serviceIds: ["service-1"] });
    const first = world.publish("n1", "a", ["one\n", "two\n"]);
    expect(textsOf(first.outcome)).toEqual(["one\n", "two\n"]);
    world.endOutput(first.streamId);
    expect(world.ended.size).toBe(0);
    world.endOutput(world.publish("n2", "b", []).streamId);
    expect([...world.ended]).toEqual([[subscriber, undefined]]);
    expect([...world.wanted("n1"), ...world.wanted("n2")]).toEqual([]);
  });

  test("of a service without tasks ends at once", () => {
    const subscriber = world.subscribe({ serviceIds: ["nothing"] });
    expect([...world.ended]).toEqual([[subscriber, undefined]]);
  });

  test("is limited in number", () => {
    for (let count = 0; count < subscriptionsMax; count += 1) world.subscribe({ taskIds: ["a"] });
    expect(refuse({ taskIds: ["a"] })).toThrow(/concurrent log subscriptions/);
  });
});

describe("missing logs are reported with the tasks and the reason", () => {
  const cases: readonly (readonly [string, () => void, string])[] = [
    [
      "a node that is down",
      () => world.harness.patch("node", "n2", { status: { ...aNode().status, state: "DOWN" } }),
      "node n2 is not available (missing: web.2.b)",
    ],
    [
      "a node that was removed",
      () => world.harness.remove("node", "n2"),
      "node n2 was removed (missing: web.2.b)",
    ],
  ];
  test.each(cases)("%s", (_, lose, reason) => {
    lose();
    world.listen("n1");
    const subscriber = world.subscribe({ serviceIds: ["service-1"] });
    world.endOutput(world.publish("n1", "a", ["one\n"]).streamId);
    expect(world.ended.get(subscriber)).toBe(`${preamble}${reason}`);
  });
});

describe("missing logs of an expected node are reported", () => {
  test("a node that is up gets time to connect, as after a change of leaders", () => {
    const subscriber = world.subscribe({ taskIds: ["a"] });
    world.harness.advance(connectMsMax - 1);
    world.listen("n1");
    expect(world.wanted("n1").length).toBe(1);
    world.harness.advance(connectMsMax);
    expect(world.ended.has(subscriber)).toBe(false);
  });

  test("a node that does not connect", () => {
    const subscriber = world.subscribe({ taskIds: ["a"] });
    world.harness.advance(connectMsMax);
    expect(world.ended.get(subscriber)).toBe(
      `${preamble}node n1 is not available (missing: web.1.a)`,
    );
  });

  test("a node that keeps reconnecting and sends nothing", () => {
    const subscriber = world.subscribe({ taskIds: ["a"] });
    for (let attempt = 1; attempt <= attemptsMax; attempt += 1) {
      expect(world.ended.has(subscriber)).toBe(false);
      world.hangUp(world.listen("n1"));
    }
    expect(world.ended.get(subscriber)).toMatch(/node n1 disconnected unexpectedly/);
  });

  test("a node that disconnects mid-stream", () => {
    world.listen("n1");
    const subscriber = world.subscribe({ taskIds: ["a"] });
    const { streamId } = world.publish("n1", "a", ["one\n"]);
    world.endOutput(streamId, { isWhole: false });
    expect(world.ended.get(subscriber)).toMatch(/node n1 disconnected unexpectedly/);
  });

  test("a node that goes down mid-stream without closing its connection", () => {
    const listener = world.listen("n1");
    const subscriber = world.subscribe({ taskIds: ["a"] });
    const { streamId } = world.publish("n1", "a", ["one\n"]);
    world.harness.patch("node", "n1", { status: { ...aNode().status, state: "DOWN" } });
    expect(world.ended.get(subscriber)).toMatch(/node n1 disconnected unexpectedly/);
    expect([...world.closed].sort()).toEqual([listener, streamId].sort());
  });

  test("a node that hangs; waiting for a slow reader does not count", () => {
    world.listen("n1");
    const subscriber = world.subscribe({ taskIds: ["a"] });
    const { streamId } = world.publish("n1", "a", ["one\n"]);
    world.harness.advance(10 * silenceMsMax);
    expect(world.ended.has(subscriber)).toBe(false);
    world.delivered(streamId);
    world.harness.advance(silenceMsMax);
    expect(world.ended.get(subscriber)).toMatch(/node n1 has not responded for 30 s/);
    expect(world.closed.has(streamId)).toBe(true);
  });

  test("tasks that have no node, or do not exist", () => {
    world.harness.create("task", aTaskOn("", "c", 3, "PENDING"));
    const subscriber = world.subscribe({ taskIds: ["c", "x"] });
    expect(world.ended.get(subscriber)).toBe(
      `${preamble}task web.3.c has not been scheduled, task x does not exist`,
    );
  });

  test("the message is truncated to fit a header", () => {
    const taskIds = Array.from({ length: 1000 }, (_, index) => `x${index}`);
    const subscriber = world.subscribe({ taskIds });
    const warning = world.ended.get(subscriber) ?? "";
    expect(warning).toMatch(/task x0 does not exist, .* and \d+ more$/);
    expect(warning.length).toBeLessThan(2 * reasonCharactersMax);
  });

  test("output that the node cannot read", () => {
    world.listen("n1");
    const subscriber = world.subscribe({ taskIds: ["a"] });
    const note = { stream: "LOG_STREAM_UNKNOWN", attrs: missingOutput("no reading") } as const;
    const { streamId, outcome } = world.publish("n1", "a", [note]);
    expect(textsOf(outcome)).toEqual([]);
    world.endOutput(streamId);
    expect(world.ended.get(subscriber)).toBe(`${preamble}task web.1.a: no reading`);
  });
});

describe("a node publishes", () => {
  beforeEach(() => {
    world.listen("n1");
    world.listen("n2");
    world.subscribe({ serviceIds: ["service-1"] });
  });

  test("only as itself, and only for its own tasks of that subscription", () => {
    world.harness.create("task", aTask({ id: "c", nodeId: "n1", serviceId: "other" }));
    const asOther = { context: { nodeId: "n2", taskId: "b" } };
    const refusals = [
      world.publish("n1", "a", [asOther]),
      world.publish("n1", "b", ["forged\n"]),
      world.publish("n1", "c", ["of another service\n"]),
    ].map(({ outcome }) => (outcome.ok ? "taken" : `${outcome.code}: ${outcome.message}`));
    expect(refusals).toEqual([
      "permission-denied: invalid NodeID: expected=n1;received=n2",
      "permission-denied: invalid TaskID: task b does not belong to this subscription and node",
      "permission-denied: invalid TaskID: task c does not belong to this subscription and node",
    ]);
  });

  test("under the task's actual service, whichever service it claims", () => {
    const context = { nodeId: "n1", taskId: "a", serviceId: "forged" };
    const { outcome } = world.publish("n1", "a", [{ context }]);
    expect(outcome).toMatchObject({
      value: { messages: [{ context: { serviceId: "service-1", taskId: "a" } }] },
    });
  });

  test("only under one subscription ID that it was given", () => {
    const [own] = world.wanted("n1");
    const { streamId } = world.publish("n1", "a", []);
    const refusals = [
      world.publish("n1", "a", [], { subscriptionId: "" }),
      world.publish("n1", "a", [], { subscriptionId: "x" }),
      world.publish("n2", "b", [], { subscriptionId: own?.id ?? "" }),
      world.publish("n1", "a", [], { subscriptionId: "x", streamId }),
    ].map(({ outcome }) => (outcome.ok ? "taken" : `${outcome.code}: ${outcome.message}`));
    expect(refusals).toEqual([
      "invalid-argument: missing subscription ID",
      "not-found: unknown subscription ID",
      "not-found: unknown subscription ID",
      "invalid-argument: different subscription IDs in the same session",
    ]);
  });

  test("logs of a deleted task, as long as the subscription remembers the task", () => {
    world.harness.remove("task", "a");
    expect(textsOf(world.publish("n1", "a", ["last words\n"]).outcome)).toEqual(["last words\n"]);
    expect(textsOf(world.publish("n1", "unheard-of", ["forged\n"]).outcome)).toEqual([]);
  });
});

describe("a subscription with follow", () => {
  const at = (seconds: number, text: string) => ({
    timestamp: { seconds, nanos: 0 },
    data: new TextEncoder().encode(text),
  });

  test("reaches nodes on which tasks are placed later, and never ends by itself", () => {
    world.listen("n1");
    world.listen("n2");
    const subscriber = world.subscribe({ serviceIds: ["new"] }, { follow: true });
    expect([...world.told.keys()]).toEqual([]);
    world.harness.create(
      "task",
      aTask({ id: "c", serviceId: "new", status: { state: "PENDING" } }),
    );
    world.harness.patch("task", "c", { nodeId: "n2" });
    expect([...world.told.keys()]).toEqual(["n2"]);
    world.endOutput(world.publish("n2", "c", ["one\n"]).streamId);
    world.harness.advance(10 * silenceMsMax);
    expect(world.ended.has(subscriber)).toBe(false);
    world.unsubscribe(subscriber);
    expect(world.wanted("n2")).toEqual([]);
  });

  test("resumes after a node reconnects, without gaps or duplicates", () => {
    world.harness.create("task", aTaskOn("n1", "c", 3));
    const listener = world.listen("n1");
    world.subscribe({ nodeIds: ["n1"] }, { follow: true, tail: -1 });
    const [before] = world.wanted("n1");
    const { streamId } = world.publish("n1", "a", [at(5, "a5\n")]);
    world.publish("n1", "c", [at(9, "c9\n")], { streamId });
    world.hangUp(listener);
    world.endOutput(streamId, { isWhole: false });
    world.listen("n1");
    // SwarmKit's agents pass over an id that they know: the old one is taken back, and another given.
    const [after, ...others] = world.wanted("n1");
    expect(others).toEqual([]);
    expect(after?.id).not.toBe(before?.id);
    expect(after?.options).toMatchObject({ follow: true, tail: 0, since: { seconds: 5 } });
    const again = world.publish("n1", "c", [at(9, "c9\n"), at(10, "c10\n")]);
    expect(textsOf(again.outcome)).toEqual(["c10\n"]);
  });

  test("retries a connected node whose stream broke, after a delay", () => {
    world.listen("n1");
    world.subscribe({ taskIds: ["a"] }, { follow: true });
    world.endOutput(world.publish("n1", "a", ["one\n"]).streamId, { isWhole: false });
    expect(world.wanted("n1")).toEqual([]);
    world.harness.advance(1000);
    expect(world.wanted("n1").length).toBe(1);
  });

  test("resends requests that a node had not answered when it disconnected", () => {
    const listener = world.listen("n1");
    world.subscribe({ taskIds: ["a"] }, { follow: true });
    const [before] = world.wanted("n1");
    world.hangUp(listener);
    world.listen("n1");
    const wanted = world.wanted("n1");
    expect([wanted.length, wanted[0]?.id === before?.id]).toEqual([1, false]);
  });

  test("closes the streams of a node's dead connection when it reconnects", () => {
    const listener = world.listen("n1");
    world.subscribe({ taskIds: ["a"] }, { follow: true });
    const { streamId } = world.publish("n1", "a", ["one\n"]);
    world.listen("n1");
    expect([...world.closed].sort()).toEqual([listener, streamId].sort());
    expect(world.wanted("n1").length).toBe(1);
  });

  test("keeps a node's new stream when something else about the node changes", () => {
    const status = { ...aNode().status, state: "DOWN" } as const;
    world.harness.patch("node", "n1", { status });
    const listener = world.listen("n1");
    world.harness.patch("node", "n1", { status: { ...status, message: "on its way" } });
    expect(world.closed.has(listener)).toBe(false);
  });

  test("reports missing logs inline, because the stream never ends", () => {
    world.listen("n1");
    world.subscribe({ taskIds: ["a"] }, { follow: true });
    const note = { stream: "LOG_STREAM_UNKNOWN", attrs: missingOutput("no reading") } as const;
    const { outcome } = world.publish("n1", "a", [note]);
    expect(outcome).toMatchObject({ value: { messages: [{ stream: "LOG_STREAM_UNKNOWN" }] } });
  });
});

describe("the logs of a cron job", () => {
  function run(id: string, labels: Record<string, string> = { "swarmkit.ts.cron": "@daily" }) {
    const job = aService({ id: "job", spec: { annotations: { name: "job", labels } } });
    if (world.harness.view.get("service", "job") === undefined)
      world.harness.create("service", job);
    world.harness.change((tx) =>
      startRun(tx, job, { id, trigger: "manual", plannedAt: 0, now: 0 }),
    );
    const serviceAnnotations = world.harness.view.get("service", id)?.spec.annotations;
    const task = { id: `${id}-task`, nodeId: "n1", serviceId: id, serviceAnnotations };
    world.harness.create("task", aTask({ ...task, status: { state: "RUNNING" } }));
  }
  const asked = () => world.wanted("n1").map(({ selector }) => selector?.serviceIds.join());

  test("are those of its runs", () => {
    run("first");
    world.listen("n1");
    world.subscribe({ serviceIds: ["job"] });
    expect(asked()).toEqual(["job,first"]);
    expect(textsOf(world.publish("n1", "first-task", ["one\n"]).outcome)).toEqual(["one\n"]);
  });

  test("include each later run when followed, until the run is removed", () => {
    run("first");
    const subscriber = world.subscribe({ serviceIds: ["job"] }, { follow: true });
    run("second");
    world.listen("n1");
    run("third");
    expect(asked()).toEqual(["job,first", "second", "third"]);
    expect(textsOf(world.publish("n1", "third-task", ["two\n"]).outcome)).toEqual(["two\n"]);
    world.harness.change((tx) => tx.remove("service", "second"));
    expect(asked()).toEqual(["job,first", "third"]);
    world.unsubscribe(subscriber);
    expect(asked()).toEqual([]);
  });

  test("differ from those of a service, which leave out its hook", () => {
    run("first", {});
    world.listen("n1");
    world.subscribe({ serviceIds: ["job"] }, { follow: true });
    run("second", {});
    expect(asked()).toEqual([]);
  });
});
