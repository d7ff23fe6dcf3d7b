import { judgeFitness } from "@swarmkit/spec/fitness";
import { expect, test } from "vitest";
import { aCluster, aNode } from "../../testing/builders.ts";
import { DispatcherWorld } from "../../testing/dispatcher-world.ts";
import { announceShutdown } from "./announce-shutdown.ts";
import { describeNodeChange } from "./node-changes.ts";

function announced(reason: string): DispatcherWorld {
  const world = new DispatcherWorld();
  world.harness.create("cluster", aCluster());
  world.harness.create("node", aNode({ id: "one" }));
  world.harness.start();
  world.register("one");
  world.harness.change((transaction) => void announceShutdown(transaction, "one", reason));
  return world;
}

function withNewLeader(old: DispatcherWorld): DispatcherWorld {
  const world = new DispatcherWorld();
  world.harness.create("cluster", aCluster());
  world.harness.create("node", old.node("one"));
  world.harness.start();
  return world;
}

/** The node's state and routing after this many more seconds. */
function after(world: DispatcherWorld, seconds: number): string {
  world.harness.advance(seconds * 1000);
  return `${world.node("one").status.state} ${judgeFitness(world.node("one")).routing}`;
}

test("a restarting node keeps its tasks for a minute, but their traffic only for the usual time", () => {
  const world = announced("restart");
  expect(judgeFitness(world.node("one")).placement).toBe("last-resort");
  expect(after(world, 13)).toBe("READY open");
  expect(after(world, 4)).toBe("UNKNOWN last-resort");
  expect(after(world, 40)).toBe("UNKNOWN last-resort");
  expect(after(world, 6)).toBe("DOWN closed");
});

test.each(["shutdown", "", "a reason of a later release"])("%j extends no deadline", (reason) => {
  expect(after(announced(reason), 17)).toBe("DOWN closed");
});

test("the leader that succeeds a restarting one gives it a minute", () => {
  const world = withNewLeader(announced("restart"));
  expect(after(world, 56)).toBe("UNKNOWN last-resort");
  expect(after(world, 8)).toBe("DOWN closed");
});

test("a change of leader during a slow restart neither shortens nor repeats the minute", () => {
  const old = announced("restart");
  after(old, 17);
  const world = withNewLeader(old);
  expect(after(world, 44)).toBe("UNKNOWN last-resort");
  expect(after(world, 2)).toBe("DOWN closed");
});

test("an announcement covers one stop", () => {
  const world = announced("restart");
  after(world, 50);
  world.register("one");
  expect(after(world, 13)).toBe("READY open");
  expect(after(world, 4)).toBe("DOWN closed");
});

test("every change of a node's state is described with its reason", () => {
  const world = announced("restart");
  after(world, 70);
  world.register("one");
  const changes = world.harness.commits
    .flatMap(({ events }) => events)
    .flatMap((event) => describeNodeChange(event) ?? []);
  expect(changes.map(({ from, to, reason }) => `${from} ${to}: ${reason}`)).toEqual([
    'READY UNKNOWN: Node moved to "unknown" state due to leadership change in cluster',
    "UNKNOWN READY: the node has registered",
    "READY READY: announced a restart",
    "READY UNKNOWN: swarmd is restarting; its tasks are kept for now; announced a restart",
    'UNKNOWN DOWN: heartbeat failure for node in "unknown" state; announced a restart',
    "DOWN READY: the node has registered",
  ]);
});
