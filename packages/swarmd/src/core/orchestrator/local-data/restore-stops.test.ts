import type { DeepPartial, ServiceSpec } from "@swarmkit/proto/types";
import { newRestore, restoreRecords } from "@swarmkit/spec/backups";
import { expect, test } from "vitest";
import { StatefulWorld } from "../../../testing/stateful-world.ts";
import { putRecord } from "../../records/records.ts";

const container = { mounts: [{ type: "VOLUME", source: "data", target: "/a" } as const] };
const modes: Readonly<Record<string, DeepPartial<ServiceSpec>>> = {
  "a replicated service": { replicated: { replicas: 2 } },
  "a global service": { global: {} },
  "a job": { replicatedJob: { maxConcurrent: 1, totalCompletions: 1 } },
  "a global job": { globalJob: {} },
};
const cases = Object.keys(modes).flatMap((mode) =>
  (["ANY", "NONE"] as const).map((condition) => [mode, condition] as const),
);

test.each(cases)("%s with the restart condition %s pauses during a hold", (mode, condition) => {
  const world = new StatefulWorld(2);
  const hold = (...heldVolumes: string[]): void =>
    world.harness.change((tx) =>
      putRecord(tx, restoreRecords, "db", { ...newRestore, heldVolumes }),
    );
  const countStarted = (): number => {
    world.harness.advance(30_000);
    return world.live().filter((task) => !task.endsWith("/PENDING")).length;
  };
  world.createService({ spec: { ...modes[mode], task: { container, restart: { condition } } } });
  const count = countStarted();
  expect(count).toBeGreaterThan(0);
  hold("other");
  expect(world.tasks()).toHaveLength(countStarted());
  hold("other", "data");
  expect(countStarted()).toBe(0);
  world.changeLeader();
  expect(countStarted()).toBe(0);
  hold();
  expect(countStarted()).toBe(count);
  expect(world.live().filter((task) => task.endsWith("/RUNNING"))).toHaveLength(count);
});

test("a slot does not move while a restore loads its data", () => {
  const world = new StatefulWorld();
  world.deploy(1, { hasVolume: true });
  const moveDuring = (phase) => {
    const restore = { ...newRestore, serviceId: "service-1", phase };
    world.harness.change((tx) => putRecord(tx, restoreRecords, "web", restore));
    world.requestMove("node-3");
    return world.move();
  };
  expect(moveDuring("loading")).toMatchObject({
    phase: "failed",
    error: expect.stringContaining("is being restored for web"),
  });
  expect(moveDuring("done")).toMatchObject({ phase: "copying" });
});

test("a drain moves a slot once its restore has finished", () => {
  const world = new StatefulWorld();
  world.deploy(1, { hasVolume: true, policies: { "sticky-volumes": "true" } });
  const enter = (phase) =>
    world.harness.change((tx) =>
      putRecord(tx, restoreRecords, "web", { ...newRestore, serviceId: "service-1", phase }),
    );
  enter("loading");
  world.drain("node-1", { "drain-move-volumes": "true" });
  world.harness.advance(3_600_000);
  expect([world.move(), world.live()]).toEqual([undefined, ["1 node-1 RUNNING/RUNNING"]]);
  enter("done");
  expect(world.move()).toMatchObject({ phase: "copying" });
});

test("a slot that has two tasks when a hold begins gets one replacement", () => {
  const world = new StatefulWorld(1);
  world.deploy(1, { task: { container }, update: { order: "START_FIRST" } });
  world.workers.conductOf = () => "never-starts";
  world.force();
  expect(world.live()).toEqual(["1 node-1 RUNNING/RUNNING", "1 node-1 RUNNING/READY"]);
  world.harness.change((tx) =>
    putRecord(tx, restoreRecords, "db", { ...newRestore, heldVolumes: ["data"] }),
  );
  expect(world.live()).toEqual(["1 - RUNNING/PENDING"]);
});
