import { getCodec } from "@swarmkit/proto";
import type { Task } from "@swarmkit/proto/types";
import { expect, test } from "vitest";
import { aNode, aTask } from "../../testing/builders.ts";
import { ComponentHarness } from "../../testing/component-harness.ts";
import { DrainTracker } from "./drain-tracker.ts";

const on = (...ids: readonly string[]) =>
  ids.map((id) => ({
    network: getCodec("Network").create({ id }),
    addresses: ["10.0.0.7/24"],
  }));

/** Nodes on two networks, one of them down, and a task that is to stop on the first. */
function aSwarm(task: Partial<Task> = {}): ComponentHarness {
  const harness = new ComponentHarness([]);
  harness.create(
    "node",
    aNode({ id: "one", attachments: on("back") }),
    aNode({ id: "two", attachments: on("front", "back") }),
    aNode({ id: "other", attachments: on("front") }),
    aNode({ id: "down", attachments: on("back"), status: { state: "DOWN" } }),
  );
  const init = {
    id: "web",
    nodeId: "one",
    networks: on("back"),
    desiredState: "SHUTDOWN",
  } as const;
  harness.create("task", aTask({ ...init, status: { state: "RUNNING" }, ...task }));
  return harness;
}

test("a task has drained when every live node on its networks has confirmed it", () => {
  const { view } = aSwarm();
  const tracker = new DrainTracker();
  expect(tracker.isDrained("web", view)).toBe(false);
  expect(tracker.report("one", ["web"], view)).toEqual([]);
  expect(tracker.report("other", ["web"], view)).toEqual([]);
  expect(tracker.report("two", ["web", "unknown"], view)).toEqual(["web"]);
  expect(tracker.isDrained("web", view)).toBe(true);
});

test("a task waits for its own node, even if that was down when the others reported", () => {
  const { view } = aSwarm({ nodeId: "down" });
  const tracker = new DrainTracker();
  tracker.report("one", ["web"], view);
  expect(tracker.report("two", ["web"], view)).toEqual([]);
  expect(tracker.report("down", ["web"], view)).toEqual(["web"]);
});

test("nodes may confirm a drain before it is awaited", () => {
  const { view } = aSwarm();
  const tracker = new DrainTracker();
  tracker.report("two", ["web"], view);
  tracker.report("one", ["web"], view);
  expect(tracker.isDrained("web", view)).toBe(true);
});

test("a task whose desired state is running does not drain", () => {
  const { view } = aSwarm({ desiredState: "RUNNING" });
  const tracker = new DrainTracker();
  expect(tracker.report("one", ["web"], view)).toEqual([]);
  expect(tracker.isDrained("web", view)).toBeUndefined();
});

test("a stopped task is notified once, and then forgotten", () => {
  const harness = aSwarm();
  const tracker = new DrainTracker();
  tracker.isDrained("web", harness.view);
  harness.change((transaction) => {
    const task = transaction.get("task", "web") as Task;
    transaction.update("task", aTask({ ...task, status: { state: "SHUTDOWN" } }));
  });
  const last = harness.commits.slice(-1);
  expect(last.flatMap((commit) => tracker.handle(commit, harness.view))).toEqual(["web"]);
  expect(last.flatMap((commit) => tracker.handle(commit, harness.view))).toEqual([]);
  expect(tracker.isDrained("web", harness.view)).toBeUndefined();
});
