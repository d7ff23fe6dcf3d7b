import { beforeEach, describe, expect, test } from "vitest";
import { createPrng } from "../lib/prng.ts";
import { GossipWorld } from "./testing/gossip-world.ts";

const network = "n1";
const table = "overlay_peer_table";
const value = Uint8Array.of(1);
const names = Array.from({ length: 12 }, (_, number) => `m${number}`);

let world: GossipWorld;

/** All members, with an entry of each in one network. */
beforeEach(() => {
  world = new GossipWorld({ prng: createPrng(1), loss: 0.05, delayMaxMs: 20 });
  for (const name of names) enter(name);
  world.advance(10_000);
});

function enter(name: string): void {
  world.start(name);
  world.tell(name, (member, now) => {
    member.join(network, now);
    member.networks.write(network, { table, key: name }, value);
  });
}

function see(name: string): readonly string[] {
  return world
    .member(name)
    .networks.entriesOf(network)
    .map(({ key }) => key)
    .sort();
}

/** What every member that runs sees, once for each different sight. */
function sights(): ReadonlySet<string> {
  return new Set(world.running.map((name) => see(name).join(" ")));
}

const all = names.toSorted().join(" ");

test("members discover each other through managers, and all entries replicate", () => {
  expect(sights()).toEqual(new Set([all]));
});

test("deletions and re-created entries propagate to all members", () => {
  const key = "m3";
  world.tell(key, ({ networks }, now) => networks.delete(network, { table, key }, now));
  world.advance(3000);
  expect(sights()).toEqual(new Set([all.replace("m3 ", "")]));
  world.tell(key, ({ networks }) => networks.write(network, { table, key }, value));
  world.advance(3000);
  expect(sights()).toEqual(new Set([all]));
});

describe("a member that is killed", () => {
  test("is detected within 30 seconds, and its entries are removed", () => {
    world.kill("m5");
    world.advance(30_000);
    expect(sights()).toEqual(new Set([all.replace("m5 ", "")]));
  });

  test("and restarts immediately is not declared dead", () => {
    world.kill("m5");
    world.advance(1000);
    enter("m5");
    for (let second = 0; second < 60; second += 1) {
      world.advance(1000);
      const others = world.running.filter((name) => name !== "m5");
      expect(others.every((name) => see(name).includes("m5"))).toBe(true);
    }
  });

  test("syncs its previous entries before it announces new ones", () => {
    world.kill("m5");
    world.advance(1000);
    world.start("m5");
    world.tell("m5", (member, now) => member.join(network, now));
    const hasHeard = (): boolean => world.member("m5").networks.hasHeard(network);
    expect(hasHeard()).toBe(false);
    for (let waited = 0; waited < 5000 && !hasHeard(); waited += 10) world.advance(10);
    expect(see("m5")).toContain("m5");
  });

  test("recovers its entries, keeps the valid ones, and deletes the rest", () => {
    world.tell("m5", ({ networks }) => networks.write(network, { table, key: "old" }, value));
    world.advance(3000);
    world.kill("m5");
    enter("m5");
    world.advance(3000);
    expect(see("m5")).toContain("old");
    world.tell("m5", ({ networks }, now) => networks.delete(network, { table, key: "old" }, now));
    world.advance(3000);
    expect(sights()).toEqual(new Set([all]));
  });
});

test("a member that leaves is removed immediately", () => {
  world.tell("m4", (member, now) => member.leaveAll(now));
  world.advance(1000);
  world.kill("m4");
  expect(sights()).toEqual(new Set([all.replace("m4 ", "")]));
});

test("members converge after a network partition heals", () => {
  world.split((name) => names.indexOf(name) % 2);
  world.advance(60_000);
  expect(see("m0")).not.toContain("m1");
  world.split(() => 0);
  world.advance(30_000);
  expect(sights()).toEqual(new Set([all]));
});
