import type { DeepPartial, ServiceSpec } from "@swarmkit/proto/types";
import { describe, expect, test } from "vitest";
import { ReleaseWorld, versionOf } from "../../../testing/release-world.ts";

const minuteMs = 60_000;

/** A service whose update to version 2 has reached its canaries. */
function aHeldWorld(
  replicas: number | "global",
  policies: Record<string, string> = {},
  parts: DeepPartial<ServiceSpec> = {},
) {
  const world = new ReleaseWorld();
  world.create(replicas, { "update-canary": "1", ...policies }, parts);
  world.harness.advance(minuteMs);
  world.setImage("web:2");
  world.harness.advance(minuteMs);
  return world;
}

const canaryOf = (world: ReleaseWorld) => world.taskOf(1);
const rollsBack = { update: { parallelism: 1, failureAction: "ROLLBACK" } } as const;

test("an update stops at its canaries, and continues when they are promoted", () => {
  const world = aHeldWorld(4, { "update-canary": "30%" });
  expect([world.versions(), world.holdReason()]).toEqual(["2 2 1 1", "promotion"]);
  expect(() => world.request("resume")).toThrow("service promote");
  world.request("promote");
  world.harness.advance(minuteMs);
  expect([world.versions(), world.service().updateStatus?.state]).toEqual(["2 2 2 2", "COMPLETED"]);
  expect(() => world.request("promote")).toThrow("has no canaries to promote");
});

test("scaling, labels and a leader change promote nothing, and new replicas get the stable version", () => {
  const world = aHeldWorld(2);
  world.scale(4);
  world.setPolicies({ "update-canary": "0" });
  world.changeLeader();
  world.harness.advance(minuteMs);
  expect([world.versions(), world.holdReason()]).toEqual(["2 1 1 1", "promotion"]);
});

test("a new version replaces the held one, whose tasks never become the stable version", () => {
  const world = aHeldWorld(3);
  world.setImage("web:3");
  world.harness.advance(minuteMs);
  expect(world.versions()).toBe("3 1 1");
  world.setImage("web:1");
  world.harness.advance(minuteMs);
  expect([world.versions(), world.holdReason()]).toEqual(["1 1 1", undefined]);
});

test("a promotion stops the unscheduled tasks that an earlier update has left in other slots", () => {
  const world = aHeldWorld(2, {}, { update: { parallelism: 1, order: "START_FIRST" } });
  const listUnscheduled = () => world.wanted().filter(({ nodeId }) => nodeId === "");
  for (const id of ["node-1", "node-2", "node-3"]) world.setNode(id, { availability: "PAUSE" });
  world.request("promote");
  world.setImage("web:3");
  expect(listUnscheduled().map(versionOf)).toEqual(["3", "2"]);
  world.request("promote", true);
  expect(listUnscheduled().map(versionOf)).toEqual(["3"]);
  expect(world.wanted().map(versionOf).sort()).toEqual(["1", "2", "3"]);
});

test("a failing canary leaves nine of ten old tasks untouched", () => {
  const world = new ReleaseWorld();
  world.create(10, { "update-canary": "1" }, { update: { parallelism: 5 } });
  const before = world.wanted().map(({ id }) => id);
  world.workers.conductOf = (task) => (versionOf(task) === "2" ? "fails" : "runs");
  world.setImage("web:2");
  world.harness.advance(10 * minuteMs);
  expect(
    world
      .wanted()
      .map(({ id }) => id)
      .slice(1),
  ).toEqual(before.slice(1));
  expect(world.holdReason()).toBe("canary-failed");
  expect(() => world.request("promote")).toThrow("has a failed canary");
});

test("canaries are promoted after running uninterrupted, across leader changes", () => {
  const world = aHeldWorld(
    3,
    { "update-promote-after": "5m" },
    { update: { parallelism: 1, failureAction: "CONTINUE" } },
  );
  world.harness.advance(3 * minuteMs);
  world.report(canaryOf(world).id, "FAILED");
  world.harness.advance(3 * minuteMs);
  world.changeLeader();
  expect(world.versions()).toBe("2 1 1");
  world.harness.advance(3 * minuteMs);
  expect(world.versions()).toBe("2 2 2");
});

test("a pause stops the promotion timer, and resuming does not promote early", () => {
  const world = aHeldWorld(2, { "update-promote-after": "5m" });
  world.request("pause");
  world.request("resume");
  expect(world.holdReason()).toBe("promotion");
  world.request("pause");
  world.harness.advance(10 * minuteMs);
  expect([world.versions(), world.holdReason()]).toEqual(["2 1", "paused"]);
});

test("a canary that crashes long after the monitor period still takes the failure action", () => {
  const world = aHeldWorld(3, {}, rollsBack);
  world.reportUnheard(canaryOf(world).id, "FAILED");
  world.harness.settle();
  world.harness.advance(minuteMs);
  expect([world.versions(), world.service().updateStatus?.state]).toEqual([
    "1 1 1",
    "ROLLBACK_COMPLETED",
  ]);
});

test("a paused update gives restarts and new replicas the stable version until it is resumed", () => {
  const world = new ReleaseWorld();
  world.create(3, {}, { update: { parallelism: 1, delay: { seconds: 30, nanos: 0 } } });
  expect(() => world.request("pause")).toThrow("has no update in progress");
  world.setImage("web:2");
  world.request("pause");
  world.report(world.taskOf(3).id, "FAILED");
  world.scale(4);
  world.harness.advance(10 * minuteMs);
  expect(world.versions()).toBe("2 1 1 1");
  world.request("resume");
  world.harness.advance(10 * minuteMs);
  expect(world.versions()).toBe("2 2 2 2");
});

test("a global service's canary is one node, and a node that joins gets the stable version", () => {
  const world = aHeldWorld("global");
  world.setNode("node-3", { state: "DOWN" });
  world.setNode("node-3", { state: "READY" });
  world.harness.advance(minuteMs);
  expect(world.wanted().map(versionOf).sort()).toEqual(["1", "1", "2"]);
});

test("a hold is dropped if a leader that ignores holds has updated the service", () => {
  const world = aHeldWorld(3);
  world.harness.patch("service", "service-1", {
    specVersion: { index: 999 },
    updateStatus: undefined,
  });
  world.harness.advance(minuteMs);
  expect(world.versions()).toBe("2 2 2");
  expect(
    world.harness.view.find("resource", { by: "name-prefix", prefix: "swarmkit.ts.hold" }),
  ).toEqual([]);
});

describe("regressions from Nomad's canary issues", () => {
  test("5619: an old task that fails during the hold restarts in the stable version", () => {
    const world = aHeldWorld(3);
    world.report(world.taskOf(3).id, "FAILED");
    world.harness.advance(minuteMs);
    expect([world.versions(), world.holdReason()]).toEqual(["2 1 1", "promotion"]);
  });

  test("6939: an old task that is lost with its node restarts in the stable version", () => {
    const world = aHeldWorld(3);
    world.setNode(world.taskOf(3).nodeId, { state: "DOWN" });
    world.harness.advance(minuteMs);
    expect([world.versions(), world.holdReason()]).toEqual(["2 1 1", "promotion"]);
  });

  test("6936: a failed canary is restarted as a canary, and displaces no good task", () => {
    const world = aHeldWorld(3);
    const good = world.wanted().slice(1);
    world.workers.conductOf = (task) => (versionOf(task) === "2" ? "fails" : "runs");
    world.report(canaryOf(world).id, "FAILED");
    world.harness.advance(10 * minuteMs);
    expect(world.wanted().slice(1)).toEqual(good);
    expect(world.holdReason()).toBe("canary-failed");
  });

  test.each(["STOP_FIRST", "START_FIRST"] as const)(
    "17842: draining a canary's node moves it and keeps the hold (%s)",
    (order) => {
      const world = aHeldWorld(6, {}, { update: { ...rollsBack.update, order } });
      const { nodeId } = canaryOf(world);
      world.drain(nodeId);
      world.harness.advance(5 * minuteMs);
      expect([world.versions(), world.holdReason()]).toEqual(["2 1 1 1 1 1", "promotion"]);
      expect(world.wanted().filter((task) => task.nodeId === nodeId)).toEqual([]);
      world.request("promote");
    },
  );

  test("17842: a canary whose node returns and reports it as failed has not failed", () => {
    const world = aHeldWorld(3, {}, rollsBack);
    const { id, nodeId } = canaryOf(world);
    world.harness.advance(1000);
    world.setNode(nodeId, { state: "DOWN" });
    world.harness.advance(minuteMs);
    world.report(id, "FAILED");
    expect([world.versions(), world.holdReason()]).toEqual(["2 1 1", "promotion"]);
  });

  test("10882: a rollback has no canary phase", () => {
    const world = aHeldWorld(3);
    world.request("promote");
    world.harness.advance(minuteMs);
    world.rollBack();
    world.harness.advance(minuteMs);
    expect([world.versions(), world.service().updateStatus?.state]).toEqual([
      "1 1 1",
      "ROLLBACK_COMPLETED",
    ]);
  });

  test("10465: a canary that cannot be placed fails the update instead of stalling it", () => {
    const world = new ReleaseWorld();
    world.create(3, { "update-canary": "1" }, rollsBack);
    world.updateSpec(({ task }) => ({
      task: { ...task, resources: { reservations: { nanoCpus: 1e15 } } },
    }));
    world.harness.advance(11 * minuteMs);
    expect(world.service().updateStatus?.state).toBe("ROLLBACK_COMPLETED");
    expect(world.live().filter((line) => line.endsWith("RUNNING/RUNNING"))).toHaveLength(3);
  });
});

test("scaling down keeps a replica of the stable version", () => {
  const world = aHeldWorld(4, { "update-canary": "2" });
  world.scale(2);
  expect(world.versions()).toBe("2 1");
  world.scale(1);
  expect(world.versions()).toBe("1");
});

test("a canary that has crashed is not promoted between its restarts", () => {
  const world = aHeldWorld(3, {}, { update: { parallelism: 1, failureAction: "CONTINUE" } });
  world.report(canaryOf(world).id, "FAILED");
  world.harness.advance(minuteMs);
  expect(canaryOf(world).status.state).toBe("RUNNING");
  expect(() => world.request("promote")).toThrow("has a canary that has crashed");
});
