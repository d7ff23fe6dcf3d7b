import { reportedLabels } from "@swarmkit/spec/labels";
import { describe, expect, test } from "vitest";
import { StatefulWorld } from "../../../testing/stateful-world.ts";

const old = "1 node-1 RUNNING/RUNNING";
const hostPort = {
  endpoint: { ports: [{ publishMode: "HOST", publishedPort: 80, targetPort: 80 }] },
} as const;

/** Node 1 is a manager and runs the service. Its next task stays in PREPARING. */
function aPull(options: Parameters<StatefulWorld["deploy"]>[1] = {}, features = "stateful,images") {
  const world = new StatefulWorld(1);
  world.harness.patch("node", "node-1", { role: "MANAGER" });
  world.describe("node-1", { [reportedLabels.features]: features });
  world.deploy(1, options);
  world.workers.conductOf = ({ spec }) =>
    spec.container?.image === "web:2" ? "never-prepares" : "runs";
  world.updateSpec(({ task }) => ({
    task: { ...task, container: task.container && { ...task.container, image: "web:2" } },
  }));
  const findNew = () =>
    world.wanted().find(({ spec }) => spec.container?.image === "web:2")?.id ?? "";
  return { world, findNew };
}

describe.each([
  ["a plain service", {}],
  ["a service with a host port", hostPort],
  ["a service with one replica per node", { task: { placement: { maxReplicas: 1 } } }],
  ["a service with sticky volumes", { hasVolume: true, policies: { "sticky-volumes": "true" } }],
])("an update of %s", (_, options) => {
  test("stops the old task only when the image is there, also under a new leader", () => {
    const { world, findNew } = aPull(options);
    world.changeLeader();
    world.harness.advance(600_000);
    expect(world.live()).toEqual([old, "1 node-1 READY/ASSIGNED"]);
    world.workers.conductOf = ({ spec }) =>
      spec.container?.image === "web:1" ? "never-stops" : "runs";
    world.report(findNew(), "READY");
    expect(world.live()).toEqual(["1 node-1 SHUTDOWN/RUNNING", "1 node-1 READY/READY"]);
    world.report(world.tasks()[0]?.id ?? "", "SHUTDOWN");
    expect(world.live()).toEqual([old]);
  });

  test("keeps the old task if the pull fails", () => {
    const { world, findNew } = aPull(options);
    world.report(findNew(), "REJECTED");
    world.harness.advance(60_000);
    expect([world.service().updateStatus?.state, world.live()[0]]).toEqual(["PAUSED", old]);
    expect(world.tasks()[0]?.desiredState).toBe("RUNNING");
  });
});

test("an old task that fails during the pull gets no second replacement", () => {
  const { world } = aPull();
  world.report(world.tasks()[0]?.id ?? "", "FAILED");
  world.harness.advance(60_000);
  expect(world.live()).toEqual(["1 node-1 RUNNING/ASSIGNED"]);
});

test("the old task stops at once while a manager would start both", () => {
  expect(aPull({}, "stateful").world.live()).toEqual(["1 node-1 RUNNING/ASSIGNED"]);
});

describe("a slot gets one replacement if both its old and its new task fail", () => {
  test.each([
    ["old", ["FAILED", "REJECTED"]],
    ["new", ["REJECTED", "FAILED"]],
  ] as const)("at the same time, and the %s task reports first", (_, states) => {
    const { world, findNew } = aPull();
    const ids = { FAILED: world.tasks()[0]?.id ?? "", REJECTED: findNew() };
    for (const state of states) world.reportUnheard(ids[state], state);
    world.harness.settle();
    world.harness.advance(60_000);
    expect(world.live()).toEqual(["1 node-1 RUNNING/ASSIGNED"]);
  });

  test("while the new task waits for its restart delay", () => {
    const { world, findNew } = aPull();
    world.report(findNew(), "REJECTED");
    world.report(findNew(), "REJECTED");
    world.report(world.tasks()[0]?.id ?? "", "FAILED");
    world.harness.advance(60_000);
    expect(world.live()).toEqual(["1 node-1 RUNNING/ASSIGNED"]);
  });
});

test.each([1000, 600_000])(
  "an old task that is stopped %i ms into the pull has a minute to exit",
  (pullMs) => {
    const { world, findNew } = aPull();
    world.harness.advance(pullMs);
    world.workers.conductOf = ({ spec }) =>
      spec.container?.image === "web:1" ? "never-stops" : "runs";
    world.harness.patch("task", world.tasks()[0]?.id ?? "", { desiredState: "SHUTDOWN" });
    world.report(findNew(), "READY");
    world.harness.advance(59_999);
    expect(world.live()).toEqual(["1 node-1 SHUTDOWN/RUNNING", "1 node-1 READY/READY"]);
    world.harness.advance(1);
    expect(world.live()).toEqual(["1 node-1 SHUTDOWN/RUNNING", old]);
  },
);
