import { backOffOf } from "@swarmkit/spec/releases";
import { expect, test } from "vitest";
import { aCluster } from "../../../testing/builders.ts";
import { ReleaseWorld } from "../../../testing/release-world.ts";
import { toPolicyLabels } from "../../../testing/stateful-world.ts";

const current = (world: ReleaseWorld) => world.taskOf(1);

/** Crashes the task, and waits until its replacement runs. */
function crash(world: ReleaseWorld) {
  world.report(current(world).id, "FAILED");
  const backOff = backOffOf(current(world)) ?? { crashes: 0, delayMs: 0 };
  if (backOff.delayMs > 0) {
    world.harness.advance(backOff.delayMs - 1);
    expect(current(world).desiredState).toBe("READY");
    world.harness.advance(1);
  }
  expect(current(world).status.state).toBe("RUNNING");
  return backOff;
}

function aCrashingWorld(crashes: number, policies: Record<string, string> = {}) {
  const world = new ReleaseWorld();
  world.create(1, { "restart-max-delay": "1m", ...policies });
  for (let count = 0; count < crashes; count += 1) crash(world);
  return world;
}

test("delays double from the restart delay, have 20% jitter, and never exceed the limit", () => {
  const world = aCrashingWorld(0);
  const delays = Array.from({ length: 12 }, () => crash(world).delayMs / 1000);
  const centers = [0, 5, 10, 20, 40, 50, 50, 50, 50, 50, 50, 50];
  expect(
    delays.filter((delay, at) => Math.abs(delay - (centers[at] ?? 0)) > 0.2 * (centers[at] ?? 0)),
  ).toEqual([]);
  expect(new Set(delays.slice(5)).size).toBeGreaterThan(3);
  // The task history holds only five.
  expect(backOffOf(current(world))?.crashes).toBe(12);
});

test("a new leader keeps the count and the rest of the delay", () => {
  const world = aCrashingWorld(6);
  world.report(current(world).id, "FAILED");
  const { crashes, delayMs } = backOffOf(current(world)) ?? { crashes: 0, delayMs: 0 };
  world.harness.advance(10_000);
  world.changeLeader();
  world.harness.advance(delayMs - 10_001);
  expect([crashes, current(world).desiredState]).toEqual([7, "READY"]);
  world.harness.advance(1);
  expect(current(world).desiredState).toBe("RUNNING");
});

test("a long run resets the count, but scaling and a lost node leave it alone", () => {
  const world = aCrashingWorld(4);
  world.scale(2);
  world.setNode(current(world).nodeId, { state: "DOWN" });
  expect([backOffOf(current(world)), crash(world).crashes]).toEqual([
    { crashes: 4, delayMs: 0 },
    5,
  ]);
  world.harness.advance(120_000);
  expect(crash(world)).toEqual({ crashes: 1, delayMs: 0 });
});

test("an update ends the back-off", () => {
  const world = aCrashingWorld(5);
  world.report(current(world).id, "FAILED");
  world.force();
  expect([current(world).status.state, backOffOf(current(world))]).toEqual(["RUNNING", undefined]);
});

test("a dependency that recovers ends the back-off", () => {
  const world = aCrashingWorld(5, { "depends-on": "db=healthy" });
  world.report(current(world).id, "FAILED");
  world.createService({
    id: "db",
    spec: { annotations: { name: "db" }, replicated: { replicas: 1 } },
  });
  expect([current(world).status.state, backOffOf(current(world))?.crashes]).toEqual(["RUNNING", 0]);
});

test("back-off is off by default, and the cluster can turn it on", () => {
  const world = new ReleaseWorld();
  world.create(1, {});
  world.report(current(world).id, "FAILED");
  expect(backOffOf(current(world))).toBeUndefined();
  world.harness.advance(5000);
  const { id, spec } = world.harness.get("cluster", aCluster().id);
  const annotations = {
    ...spec.annotations,
    labels: toPolicyLabels({ "restart-max-delay": "1m" }),
  };
  world.harness.patch("cluster", id, { spec: { ...spec, annotations } });
  expect(crash(world)).toEqual({ crashes: 1, delayMs: 0 });
  world.setPolicies({ "restart-max-delay": "0s" });
  world.harness.advance(5000);
  world.report(current(world).id, "FAILED");
  expect(backOffOf(current(world))).toBeUndefined();
});
