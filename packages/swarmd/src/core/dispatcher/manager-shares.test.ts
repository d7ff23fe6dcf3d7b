import { toDuration } from "@swarmkit/spec";
import { expect, test } from "vitest";
import { aCluster, aNode } from "../../testing/builders.ts";
import { DispatcherWorld } from "../../testing/dispatcher-world.ts";
import { managerGoneMs } from "./limits.ts";

const managerIds = ["leader-1", "second", "third"];

/** A swarm in which so many agents are with each manager, and one more is yet to come. */
function aSwarm(counts: readonly number[], spec = {}): DispatcherWorld {
  const world = new DispatcherWorld();
  const agents = counts.flatMap((count, place) =>
    Array.from({ length: count }, (_, number) => ({ id: `node-${place}-${number}`, place })),
  );
  world.harness.create("cluster", aCluster({ spec }));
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
])("managers with $counts agents get the weights $weights", ({ counts, weights }) => {
  expect(weightsIn(aSwarm(counts))).toEqual(weights);
});

test("an agent that has moved counts only for its new manager", () => {
  const world = aSwarm([49, 100, 0]);
  for (let number = 0; number < 50; number += 1) {
    world.proposeSession(`node-1-${number}`, { forwardedBy: "third" });
  }
  world.harness.settle();
  expect(weightsIn(world)).toEqual([10, 10, 10]);
});

test("removed agents are no longer counted", () => {
  const world = aSwarm([74, 75, 75]);
  for (let number = 0; number < 75; number += 1) world.harness.remove("node", `node-2-${number}`);
  expect(weightsIn(world)).toEqual([10, 10, 100]);
});

test("DOWN agents are no longer counted", () => {
  const world = aSwarm([75, 75, 0]);
  world.harness.advance(60_000);
  expect(weightsIn(world)).toEqual([10, 10, 10]);
});

/** Agents of this swarm need not beat for an hour. */
function aQuietSwarm(...counts: readonly number[]): DispatcherWorld {
  return aSwarm(counts, { dispatcher: { heartbeatPeriod: toDuration(3_600_000) } });
}

function setUnreachable(world: DispatcherWorld, ...nodeIds: readonly string[]): void {
  world.record(world.dispatcher.setUnreachable(nodeIds, world.harness.now));
}

/** How many agents were told which weights since the last look. */
function takeTold(world: DispatcherWorld): Readonly<Record<string, number>> {
  const told: Record<string, number> = {};
  for (const effect of world.take()) {
    if (effect.kind !== "session-message") continue;
    const weights = effect.message.managers.map(({ weight }) => weight).join(" ");
    told[weights] = (told[weights] ?? 0) + 1;
  }
  return told;
}

test("all agents are notified when a manager is unreachable for long, and when it returns", () => {
  const world = aQuietSwarm(50, 100, 0);
  world.take();
  setUnreachable(world, "third");
  world.harness.advance(managerGoneMs - 1);
  setUnreachable(world, "third");
  expect(takeTold(world)).toEqual({});
  world.harness.advance(1);
  expect(takeTold(world)).toEqual({ "40 10 1": 150 });
  setUnreachable(world, "third");
  world.harness.advance(managerGoneMs);
  expect(takeTold(world)).toEqual({});
  setUnreachable(world);
  expect(takeTold(world)).toEqual({ "10 10 100": 150 });
});

test("brief manager outages are not announced, however frequent", () => {
  const world = aQuietSwarm(75, 75, 0);
  world.take();
  for (let count = 0; count < 3; count += 1) {
    setUnreachable(world, "third");
    world.harness.advance(managerGoneMs - 1);
    setUnreachable(world);
  }
  expect(takeTold(world)).toEqual({});
});
