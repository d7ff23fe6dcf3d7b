import { expect, test } from "vitest";
import { listSeeds } from "../../testing/seeds.ts";
import { soundNetwork, VrrpWorld } from "../../testing/vrrp-world.ts";
import { createPrng } from "../lib/prng.ts";
import { Arbiter } from "./arbiter.ts";
import { RouterWatch } from "./router-watch.ts";

const hosts = [0, 1, 2];
const links = hosts.flatMap((from) => hosts.filter((to) => to !== from).map((to) => [from, to]));
const range = (count: number) => [...Array(count).keys()];
const has = (bits: number, index: number) => (bits & (1 << index)) !== 0;

function start(holder: number, count = 3): VrrpWorld {
  const world = new VrrpWorld(count, holder);
  world.advance(4000);
  expect(world.holders).toEqual([holder]);
  return world;
}

/** A client that sends to the last host whose announcement it has heard, and never asks again. */
function follow(world: VrrpWorld, hears = (_host: number) => true) {
  const client = { host: world.holders[0], changes: [] as number[], changedAt: 0 };
  const { onAnnouncement } = world;
  world.onAnnouncement = (host) => {
    onAnnouncement(host);
    if (!hears(host) || host === client.host) return;
    Object.assign(client, { host, changedAt: world.now }).changes.push(host);
  };
  return client;
}

/** Bit `index` of `graph` stands for `links[index]`. A firewall lets ARP pass, and a broken link does not. */
function toNetwork(graph: number, served: number, passesArp: boolean) {
  const open = hosts.map((from) =>
    hosts.map((to) =>
      has(
        graph,
        links.findIndex((it) => it[0] === from && it[1] === to),
      ),
    ),
  );
  return {
    passes: (from, to, traffic) => (passesArp && traffic === "arp") || open[from][to],
    answers: (host) => has(served, host),
    isLinked: (host) => hosts.some((it) => it !== host && open[host][it] && open[it][host]),
  };
}

// The client is the router. A host that does not serve it hears no answer, whichever direction is cut, so one run covers
// all of the client's links that have the same hosts serving it: 64 × 8 runs for the 4,096 graphs.
test.each(hosts.flatMap((holder) => [true, false].map((passesArp) => ({ holder, passesArp }))))(
  "in every graph, the address settles on a host that serves the client and reaches another: %j",
  ({ holder, passesArp }) => {
    const failures: string[] = [];
    for (const [graph, served] of range(64).flatMap((it) => range(8).map((own) => [it, own]))) {
      const world = start(holder);
      const network = toNetwork(graph, served, passesArp);
      const good = hosts.filter((it) => has(served, it) && network.isLinked(it));
      const clients = range(8)
        .filter((heard) => (heard & served) === served)
        .map((heard) => follow(world, (host) => passesArp || has(heard, host)));
      const fail = (what: string) => failures.push(`graph ${graph}, served ${served}: ${what}`);
      world.network = network;
      const settledAt = world.now + 10_000;
      // Hosts that all reach nobody take turns to yield, which can take two rounds of 8 s.
      world.advance(hosts.some(network.isLinked) ? 16_000 : 20_000);
      const { holders } = world;
      world.advance(3000);
      if (holders.length === 0) fail("no holder");
      if (holders.join() !== world.holders.join()) fail("the holders keep changing");
      const stranded = clients.find(({ host }) => !holders.includes(host));
      if (stranded && passesArp) fail(`a client was left with ${stranded.host}`);
      if (good.length === 0) continue;
      const linked = holders.filter(network.isLinked);
      if (linked.length !== 1 || !good.includes(linked[0])) fail(`held by ${holders}`);
      if (good.includes(holder) && linked[0] !== holder) fail("moved without need");
      for (const { changedAt, changes, host } of clients) {
        if (host !== linked[0] || changedAt > settledAt) fail(`a client followed ${changes}`);
      }
      world.network = soundNetwork;
      world.advance(6000);
      if (world.holders.join() !== linked.join()) fail(`taken back by ${world.holders}`);
    }
    expect(failures).toEqual([]);
  },
);

test.each(links)(
  "a cut between %i, the holder, and %i never moves the address",
  (holder, other) => {
    const world = start(holder);
    const client = follow(world);
    const passes = (from, to) => ![from, to].every((it) => it === holder || it === other);
    world.network = { passes, answers: () => false };
    world.advance(60_000);
    expect([world.holders, client.changes]).toEqual([[holder], []]);
    const third = 3 - holder - other;
    world.network = {
      passes: (from, to) => from !== holder && to !== holder,
      answers: () => false,
    };
    world.advance(3000);
    expect([[other], [third]]).toContainEqual(world.holders.filter((it) => it !== holder));
  },
);

test.each(hosts.flatMap((holder) => [true, false].map((passesArp) => ({ holder, passesArp }))))(
  "a deaf holder loses its clients once and for all, without a router: %j",
  ({ holder, passesArp }) => {
    const world = new VrrpWorld(3, holder);
    world.network = { ...soundNetwork, answers: () => false };
    world.advance(4000);
    const client = follow(world);
    const passes = (_from, to, traffic) => to !== holder || (passesArp && traffic === "arp");
    world.network = { passes, answers: () => false };
    world.advance(30_000);
    world.network = { ...soundNetwork, answers: () => false };
    world.advance(30_000);
    expect(client.changes).toEqual([world.holders[0]]);
    expect([world.holders.length, client.changedAt < 9000]).toEqual([1, true]);
  },
);

test.each(
  [0, 1].flatMap((sick) =>
    ["deaf", "mute"].flatMap((fault) => [true, false].map((passesArp) => [sick, fault, passesArp])),
  ),
)("of two hosts, the sound one gets the clients: %i is %s, ARP passes: %s", (sick, fault, arp) => {
  const world = start(0, 2);
  const client = follow(world, (host) => arp || fault === "deaf" || host !== sick);
  world.network = {
    passes: (from, to, traffic) =>
      (arp && traffic === "arp") || (fault === "deaf" ? to : from) !== sick,
    answers: (host) => host !== sick,
  };
  world.advance(30_000);
  expect(client.host).toBe(1 - sick);
  expect(client.changedAt).toBeLessThan(14_000);
  expect(world.holders).toContain(1 - sick);
});

test("heartbeats replace VRRP where a firewall drops it", () => {
  const world = start(0);
  world.network = { ...soundNetwork, passes: (_from, _to, traffic) => traffic !== "vrrp" };
  world.advance(10_000);
  const client = follow(world);
  world.advance(30_000);
  expect([world.holders, client.changes]).toEqual([[client.host], []]);
  const [drained] = world.holders;
  expect(world.hosts.filter(({ verdict }) => verdict.problem.includes("112"))).toHaveLength(2);
  world.hosts[drained].grade = 1;
  world.advance(10_000);
  expect(world.holders).toHaveLength(1);
  expect(world.holders).not.toContain(drained);
});

test("the leader settles a cut where a firewall drops the heartbeats", () => {
  const world = start(0);
  const passes = (from, to, traffic) =>
    traffic === "arp" || (traffic !== "heartbeat" && from + to !== 1);
  world.network = { ...soundNetwork, passes };
  world.advance(3000);
  expect(world.holders).toEqual([0, 1]);
  world.hosts[0].isOverruled = true;
  world.advance(1000);
  world.hosts[0].isOverruled = false;
  world.advance(30_000);
  expect([[1], [2]]).toContainEqual(world.holders);
  expect(world.hosts[0].verdict.problem).toContain("UDP port 791");
});

test("a standby that alone has lost its router reports that", () => {
  const world = start(0);
  world.network = { ...soundNetwork, answers: (host) => host !== 2 };
  world.advance(6000);
  const problems = world.hosts.map(({ verdict }) => verdict.problem);
  expect(problems).toEqual(["", "", "its default router does not answer it"]);
});

test.each([2, 3])("an outage of the router moves nothing among %i hosts", (count) => {
  const world = start(0, count);
  const client = follow(world);
  for (let spanMs = 100; spanMs < 12_000; spanMs += 700) {
    for (const isUp of [false, true]) {
      world.network = { ...soundNetwork, answers: () => isUp };
      world.advance(spanMs);
    }
  }
  expect(client.changes).toEqual([]);
});

test.each(listSeeds("1+2"))("an hour with 2% loss moves nothing (seed %i)", (seed) => {
  const prng = createPrng(seed);
  const world = start(seed % 3);
  const client = follow(world);
  world.network = { passes: () => prng() >= 0.02, answers: () => prng() >= 0.04 };
  world.advance(3_600_000);
  expect(client.changes).toEqual([]);
});

test.each([3, 8])(
  "a router that shares two answers a second among %i hosts moves nothing",
  (count) => {
    const prng = createPrng(count);
    const world = new VrrpWorld(count, 0);
    let freeAt = 0;
    // The jitter stands for the drift between the hosts' timers.
    const answers = () => {
      if (world.now < freeAt) return false;
      freeAt = world.now + 400 + prng() * 200;
      return true;
    };
    world.network = { ...soundNetwork, answers };
    world.advance(4000);
    const client = follow(world);
    world.advance(1_200_000);
    expect(client.changes).toEqual([]);
  },
);

test("two holders that both count as confirmed do not yield together", () => {
  const world = start(0, 2);
  world.network = { ...soundNetwork, passes: (_from, _to, traffic) => traffic === "arp" };
  while (world.holders.length < 2) world.advance(100);
  // Both swarmd processes restart, and find that they hold the address.
  for (const host of world.hosts) host.arbiter = new Arbiter();
  for (let step = 0; step < 300; step += 1) {
    world.advance(100);
    expect(world.holders).not.toEqual([]);
  }
  expect(world.holders).toHaveLength(1);
});

test.each([0, 1])(
  "restarts during a cut move no client, and hide no failure: holder %i",
  (first) => {
    const world = start(first, 2);
    world.network = { ...soundNetwork, passes: (_from, _to, traffic) => traffic === "arp" };
    world.advance(30_000);
    const restart = () => {
      for (const host of world.hosts) {
        Object.assign(host, { router: new RouterWatch(), answeredAt: world.now });
        host.arbiter = new Arbiter(host.verdict.abstains);
      }
    };
    const [holder] = world.holders;
    restart();
    for (let step = 0; step < 300; step += 1) {
      world.advance(100);
      expect(world.holders).toEqual([holder]);
    }
    restart();
    world.network = { passes: () => false, answers: (host) => host !== holder };
    world.advance(4000);
    expect(world.holders).toContain(1 - holder);
  },
);

test("a cut between the only two hosts moves the clients once", () => {
  for (const holder of [0, 1]) {
    const world = start(holder, 2);
    const client = follow(world);
    world.network = { ...soundNetwork, passes: (_from, _to, traffic) => traffic === "arp" };
    world.advance(30_000);
    expect([world.holders, client.changes]).toEqual([[1 - holder], [1 - holder]]);
  }
});

test.each(links)(
  "a cut between %i and %i outlasts the third host's swarmd, but not the holder",
  (holder, other) => {
    const world = start(holder);
    const client = follow(world);
    const isCut = (from, to) => [from, to].every((it) => it === holder || it === other);
    world.network = {
      ...soundNetwork,
      passes: (from, to, traffic) => traffic === "arp" || !isCut(from, to),
    };
    world.advance(5000);
    const { passes } = world.network;
    world.network.passes = (from, to, traffic) =>
      traffic !== "heartbeat" && passes(from, to, traffic);
    world.advance(20_000);
    expect([world.holders, client.changes]).toEqual([[holder], []]);
    world.network.passes = (from, to, traffic) =>
      traffic !== "heartbeat" && from !== holder && to !== holder;
    world.advance(5000);
    expect(world.holders.filter((it) => it !== holder)).toHaveLength(1);
  },
);

test.each([2, 3].flatMap((count) => [0, 1].map((holder) => [count, holder])))(
  "among %i hosts, a deaf standby never makes %i give up the address",
  (count, holder) => {
    const world = new VrrpWorld(count, holder);
    // The overlay's probes notice the fault only after the standby has elected itself.
    const deafAt = 4000;
    const passes = (_from, to, traffic) =>
      to !== 1 - holder || world.now < deafAt + (traffic === "overlay" ? 1500 : 0);
    world.network = { passes, answers: () => false };
    world.advance(deafAt);
    const client = follow(world);
    for (let step = 0; step < 300; step += 1) {
      world.advance(100);
      expect(world.holders).toContain(holder);
    }
    expect(client.host).toBe(holder);
  },
);
