import { expect, test } from "vitest";
import { aTask } from "../../../packages/swarmd/src/testing/builders.ts";
import { ReleaseWorld } from "../../../packages/swarmd/src/testing/release-world.ts";
import { ReleaseCheck } from "./release-check.ts";

/** Two of four replicas are canaries of version 2. */
function aHeldWorld(): ReleaseWorld {
  const world = new ReleaseWorld();
  const slowly = { parallelism: 1, delay: { seconds: 30, nanos: 0 } };
  world.create(4, { "update-canary": "2" }, { update: slowly, rollback: slowly });
  world.harness.advance(60_000);
  world.setImage("web:2");
  world.harness.advance(120_000);
  return world;
}

function check({ harness }: ReleaseWorld): void {
  const releases = new ReleaseCheck();
  for (const commit of harness.commits) releases.take(commit);
}

test("a rollback that is scaled and then paused gives new replicas the stable version", () => {
  const world = aHeldWorld();
  world.rollBack();
  world.scale(5);
  world.request("pause");
  world.scale(7);
  expect([world.versions(), world.holdReason()]).toEqual(["1 1 1 1 1 1 1", "paused"]);
  expect(() => check(world)).not.toThrow();
});

test.each([false, true])("a paused version must not spread (previous spec lost: %s)", (isLost) => {
  const world = aHeldWorld();
  world.request("pause");
  const { id, spec } = world.service();
  if (isLost) world.harness.patch("service", id, { previousSpec: spec });
  world.harness.create("task", aTask({ id: "stray", serviceId: id, slot: 3, spec: spec.task }));
  expect(() => check(world)).toThrow("whose update is paused");
});
