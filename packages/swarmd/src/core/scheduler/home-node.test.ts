import { reportedLabels } from "@swarmkit/spec/labels";
import { dataLeftOn } from "@swarmkit/spec/local-data";
import { describe, expect, test } from "vitest";
import { StatefulWorld } from "../../testing/stateful-world.ts";

const sticky = { hasVolume: true, policies: { "sticky-volumes": "true" } };
const nodesOf = (world: StatefulWorld) => world.wanted().map(({ nodeId }) => nodeId);

describe("a task with a local volume", () => {
  test("is replaced on its node, even if its predecessor still holds the host port", () => {
    const world = new StatefulWorld(3);
    const ports = [{ targetPort: 80, publishedPort: 80, publishMode: "HOST" }] as const;
    world.deploy(2, { hasVolume: true, endpoint: { ports } });
    const before = nodesOf(world);
    world.force();
    world.harness.advance(60_000);
    expect(nodesOf(world)).toEqual(before);
    expect(world.service().updateStatus?.state).toBe("COMPLETED");
  });

  test("waits for a node that is reconnecting, but not for one that is down", () => {
    const world = new StatefulWorld(2);
    world.deploy(1, { hasVolume: true });
    world.setNode("node-1", { state: "UNKNOWN" });
    world.force();
    expect(nodesOf(world)).toEqual([""]);
    world.setNode("node-1", { state: "DOWN" });
    expect(world.wanted().map((task) => [task.nodeId, dataLeftOn(task)])).toEqual([
      ["node-2", "node-1"],
    ]);
  });

  test("returns to a node where it was still starting when its service was removed", () => {
    const world = new StatefulWorld(2);
    world.setNode("node-1", { availability: "PAUSE" });
    world.workers.conductOf = () => "never-starts";
    world.deploy(1, { hasVolume: true });
    world.setNode("node-1", { availability: "ACTIVE" });
    const { spec } = world.service();
    world.harness.remove("service", "service-1");
    world.workers.conductOf = () => "runs";
    world.createService({ id: "again", spec });
    expect(world.places("again")).toEqual(["node-2 RUNNING/RUNNING"]);
  });

  test("finds its node again when the service is recreated, once the old task has stopped", () => {
    const world = new StatefulWorld(2);
    world.setNode("node-1", { availability: "PAUSE" });
    world.deploy(1, { hasVolume: true });
    world.setNode("node-1", { availability: "ACTIVE" });
    const [{ spec }, [old]] = [world.service(), world.tasks()];
    world.workers.conductOf = () => "never-stops";
    world.harness.remove("service", "service-1");
    world.createService({ id: "again", spec });
    expect(world.places("again")).toEqual([" RUNNING/PENDING"]);
    world.report(old?.id ?? "", "SHUTDOWN");
    expect(world.places("again")).toEqual(["node-2 RUNNING/RUNNING"]);
  });
});

describe("with sticky volumes", () => {
  test("a slot waits for its drained node and reports the reason", () => {
    const world = new StatefulWorld(2);
    world.deploy(1, sticky);
    world.drain("node-1");
    world.changeLeader();
    expect(world.wanted()[0]?.status.err).toBe(
      "waits for node node-1, which has its data: it is drained",
    );
    world.setNode("node-1", { availability: "ACTIVE" });
    expect(world.live()).toEqual(["1 node-1 RUNNING/RUNNING"]);
  });

  test("an update stops the old task first, whatever its order", () => {
    const world = new StatefulWorld(2);
    world.deploy(1, { ...sticky, update: { order: "START_FIRST" } });
    world.workers.conductOf = () => "never-stops";
    world.force();
    world.harness.advance(5 * 60_000);
    expect(world.live()).toEqual(["1 node-1 SHUTDOWN/RUNNING", "1 node-1 READY/READY"]);
  });

  test("scaling down takes the highest slots, which return to their nodes later", () => {
    const world = new StatefulWorld(3);
    world.deploy(3, sticky);
    const before = nodesOf(world);
    world.report(world.tasks()[0]?.id ?? "", "FAILED");
    world.scale(1);
    expect(world.wanted().map(({ slot }) => slot)).toEqual([1]);
    world.harness.advance(60_000);
    world.scale(3);
    expect(nodesOf(world)).toEqual(before);
  });
});

describe("a node under pressure", () => {
  const pressure = { [reportedLabels.pressure]: "disk" };

  test("gets new tasks only if no other node can take them", () => {
    const world = new StatefulWorld(2);
    world.describe("node-1", pressure);
    world.deploy(3, { task: { placement: { maxReplicas: 2 } } });
    expect(nodesOf(world)).toEqual(["node-2", "node-2", "node-1"]);
  });

  test("keeps the slots whose data it has", () => {
    const world = new StatefulWorld(2);
    world.deploy(1, { hasVolume: true });
    world.describe("node-1", pressure);
    world.force();
    expect(nodesOf(world)).toEqual(["node-1"]);
  });
});

describe("spreading over zones", () => {
  const placement = { preferences: [{ spread: { spreadDescriptor: "node.labels.zone" } }] };

  test("survives start-first updates", () => {
    const world = new StatefulWorld(2);
    world.label("node-1", { zone: "a" });
    world.label("node-2", { zone: "b" });
    world.deploy(2, { task: { placement }, update: { order: "START_FIRST", parallelism: 1 } });
    for (let round = 0; round < 4; round += 1) {
      world.force();
      world.harness.advance(60_000);
      expect(nodesOf(world).sort()).toEqual(["node-1", "node-2"]);
    }
  });

  test("survives scaling down", () => {
    const world = new StatefulWorld(3);
    world.deploy(3, { task: { placement } });
    for (const [id, zone] of [
      ["node-1", "a"],
      ["node-2", "a"],
      ["node-3", "b"],
    ] as const) {
      world.label(id, { zone });
    }
    world.scale(2);
    expect(nodesOf(world)).toEqual(["node-1", "node-3"]);
  });
});
