import { expect, test } from "vitest";
import { aCluster, aNode } from "../../testing/builders.ts";
import { DispatcherWorld } from "../../testing/dispatcher-world.ts";

const managerIds = ["leader-1", "second", "third"];

/** A swarm in which so many agents are with each manager, and one more is yet to come. */
function aSwarm(...counts: readonly number[]): DispatcherWorld {
  const world = new DispatcherWorld();
  const agents = counts.flatMap((count, place) =>
    Array.from({ length: count }, (_, number) => ({ id: `node-${place}-${number}`, place })),
  );
  world.harness.create("cluster", aCluster());
  world.harness.create("node", aNode({ id: "last" }), ...agents.map(({ id }) => aNode({ id })));
  world.harness.start();
  world.dispatcher.setManagers(managerIds.map((nodeId) => ({ nodeId, addr: `${nodeId}:4242` })));
  for (const { id, place } of agents) {
    world.proposeSession(id, { forwardedBy: place === 0 ? undefined : managerIds[place] });
  }
  world.harness.settle();
  return world;
}

/** What the last agent is told when it comes to the leader. */
function weightsIn(world: DispatcherWorld): readonly number[] {
  world.take();
  world.proposeSession("last");
  world.harness.settle();
  return world
    .take()
    .flatMap((effect) => (effect.kind === "session-message" ? effect.message.managers : []))
    .map(({ weight }) => weight);
}

test.each([
  { counts: [49, 50, 50], weights: [10, 10, 10] },
  { counts: [74, 75, 0], weights: [10, 10, 100] },
  { counts: [24, 100, 25], weights: [55, 10, 55] },
  { counts: [20, 20, 0], weights: [10, 10, 10] },
])("managers with $counts agents weigh $weights", ({ counts, weights }) => {
  expect(weightsIn(aSwarm(...counts))).toEqual(weights);
});

test("an agent that has moved counts for its new manager alone", () => {
  const world = aSwarm(49, 100, 0);
  for (let number = 0; number < 50; number += 1) {
    world.proposeSession(`node-1-${number}`, { forwardedBy: "third" });
  }
  world.harness.settle();
  expect(weightsIn(world)).toEqual([10, 10, 10]);
});

test("agents that are removed count no more", () => {
  const world = aSwarm(74, 75, 75);
  for (let number = 0; number < 75; number += 1) world.harness.remove("node", `node-2-${number}`);
  expect(weightsIn(world)).toEqual([10, 10, 100]);
});

test("agents that are DOWN count no more", () => {
  const world = aSwarm(75, 75, 0);
  world.harness.advance(60_000);
  expect(weightsIn(world)).toEqual([10, 10, 10]);
});
