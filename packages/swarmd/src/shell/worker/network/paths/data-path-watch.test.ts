import { expect, test } from "vitest";
import { createPrng } from "../../../../core/lib/prng.ts";
import {
  aCarriedNetwork,
  aMapOf,
  aNodePlace,
  aTaskPlace,
  planNetworks,
} from "../../../../testing/endpoint-world.ts";
import { ManualClock } from "../../../../testing/manual-clock.ts";
import { listSeeds } from "../../../../testing/seeds.ts";
import { silentLogger } from "../../../base/log.ts";
import { pause } from "../../../base/pause.ts";
import { DataPathWatch } from "./data-path-watch.ts";

const states = ["healthy", "stopped swarmd", "blocked", "dead"] as const;
type PeerState = (typeof states)[number];

function start(
  peers: PeerState[],
  { hasRemoteManager = false, isIdle = false, own, seed = 1, downIds = [] } = {},
) {
  const prng = createPrng(seed);
  /** `losses` has the share of lost round trips for each peer, and `small` the peers that get no large packets. */
  const host = { losses: [], small: [], conntrack: 0 };
  const clock = new ManualClock();
  const { signal } = new AbortController();
  const endpoints = [...peers.keys(), 9].map((n) =>
    aNodePlace(`n${n}`, `10.0.1.1${n}/24`, `192.0.2.1${n}`),
  );
  for (const it of endpoints.filter(({ nodeId }) => downIds.includes(nodeId)))
    it.state = "DRAINING";
  for (const n of isIdle ? [] : peers.keys())
    endpoints.push(aTaskPlace({ taskId: `t${n}`, nodeId: `n${n}`, address: `10.0.1.2${n}/24` }));
  if (own)
    endpoints.push(aTaskPlace({ ...own, taskId: "t9", nodeId: "n9", address: "10.0.1.29/24" }));
  const counts = { probes: 0, changes: 0 };
  const map = aMapOf({ networks: [aCarriedNetwork()], endpoints });
  const { networkId, serviceId } = aTaskPlace({});
  const backends = () => map.backendsOf(networkId, serviceId).map(({ nodeId }) => nodeId);
  const stateAt = (address: string) => peers[Number(address.at(-1))];
  let reported = 0;
  const watch = new DataPathWatch({
    clock,
    log: silentLogger,
    probes: {
      canProbe: () => true,
      sendEcho: ({ address, id }) => {
        counts.probes += 1;
        if (prng() < (host.losses[address.at(-1)] ?? 0)) return;
        if (states.indexOf(stateAt(address)) <= 1) queueMicrotask(() => watch.hear(id));
      },
      readConntrack: () => ({ count: host.conntrack, limit: 1000 }),
      dropsLargePackets: async ({ nodeId }) => host.small.includes(nodeId),
      askHosts: async (addresses) => {
        const isAnswered = addresses.some((it) => stateAt(it) !== "dead");
        if (!isAnswered) await pause(clock, 2000, signal);
        return isAnswered;
      },
    },
    endpoints: { map, nodeId: "n9" },
    rerouted: () => undefined,
    hasRemoteManager: () => hasRemoteManager,
    changed: () => {
      if (watch.faults.length !== reported) counts.changes++;
      reported = watch.faults.length;
    },
  });
  void watch.run(signal);
  const after = async (seconds: number) => {
    for (let step = 0; step < 2 * seconds; step++) {
      clock.advance(500);
      await new Promise(setImmediate);
    }
    return watch.faults;
  };
  return { after, backends, counts, host, map, watch };
}

const fault = [{ kind: "data-path", detail: "4789/udp" }];

test.each(states.flatMap((one) => states.map((other) => [one, other])))(
  "the fault needs a live peer, and none that is reachable: %s, %s",
  async (...next) => {
    const peers: PeerState[] = ["healthy", "healthy"];
    const { after, backends, counts } = start(peers);
    await after(6);
    peers.splice(0, 2, ...next);
    const isCut = next.includes("blocked") && next.every((it) => it === "blocked" || it === "dead");
    expect(await after(8)).toEqual(isCut ? fault : []);
    const reachable = ["n0", "n1"].filter((_, index) => states.indexOf(next[index]) <= 1);
    expect(backends()).toEqual(reachable.length > 0 ? reachable : ["n0", "n1"]);
    await after(60);
    peers.fill("healthy");
    expect(await after(2)).toEqual([]);
    expect(counts.changes).toBe(isCut ? 2 : 0);
  },
);

test("one peer is too few to tell which node is at fault", async () => {
  expect(await start(["blocked"], { hasRemoteManager: true }).after(60)).toEqual([]);
});

test("a lasting session shows that a peer is alive, if no host answers", async () => {
  const { after } = start(["dead", "dead"], { hasRemoteManager: true });
  expect(await after(20)).toEqual([]);
  expect(await after(10)).toEqual(fault);
});

test.each(["dead", "stopped swarmd"])("a peer adds little to the idle cost: %s", async (state) => {
  const { after, counts } = start([state, "healthy", "healthy"]);
  await after(60);
  expect(counts.probes).toBeLessThanOrEqual(3 * 125);
});

test("a peer is used again once its kernel answers, even if its swarmd does not", async () => {
  const peers: PeerState[] = ["healthy", "healthy"];
  const { after, backends } = start(peers);
  await after(5);
  peers[0] = "dead";
  await after(5);
  expect(backends()).toEqual(["n1"]);
  peers[0] = "stopped swarmd";
  await after(30);
  expect(backends()).toEqual(["n0", "n1"]);
});

test("a node that is cut off uses its own tasks, although the leader has withdrawn them", async () => {
  const peers: PeerState[] = ["healthy", "healthy"];
  const { after, backends } = start(peers, { own: { state: "REACHABLE", lastResort: true } });
  await after(5);
  expect(backends()).toEqual(["n0", "n1"]);
  peers.fill("blocked");
  await after(5);
  expect(backends()).toEqual(["n9"]);
});

test("the live hosts of idle peers prove nothing, because their swarmd removes the network when it stops", async () => {
  expect(await start(["blocked", "blocked"], { isIdle: true }).after(60)).toEqual([]);
});

test("a peer whose link flaps stays out of the balancers until it is stable", async () => {
  const peers: PeerState[] = ["healthy", "healthy"];
  const { after, backends } = start(peers);
  await after(5);
  for (let step = 0; step < 10; step++) {
    peers[0] = step % 2 === 0 ? "dead" : "healthy";
    await after(7);
    expect(backends()).toEqual(["n1"]);
  }
  await after(60);
  expect(backends()).toEqual(["n0", "n1"]);
});

test.each([
  [["dead", "dead"], 1, false],
  [["dead", "dead"], 2, true],
  [["dead", "healthy"], 5, false],
  [["stopped swarmd", "stopped swarmd"], 5, false],
])(
  "peers that are %j for 7 s, %i times, make this node unstable: %s",
  async (off, times, isUnstable) => {
    const peers = ["healthy", "healthy"];
    const { after } = start(peers);
    for (let count = 0; count < times; count += 1) {
      peers.splice(0, 2, ...off);
      await after(7);
      peers.fill("healthy");
      await after(4);
    }
    expect(await after(30)).toEqual(
      isUnstable ? [{ kind: "unstable", detail: "network link" }] : [],
    );
    expect(await after(35)).toEqual([]);
  },
);

test("a peer that has just returned is preferred to a dead one", async () => {
  const peers: PeerState[] = ["healthy", "healthy"];
  const { after, backends } = start(peers);
  await after(1);
  peers[0] = "dead";
  await after(2.5);
  expect(backends()).toEqual(["n1"]);
  peers.reverse();
  await after(2.5);
  expect(backends()).toEqual(["n0"]);
});

test("connections are reset only while a path is dead, and never those to the last backends", async () => {
  const peers: PeerState[] = ["healthy", "healthy"];
  const { after, map } = start(peers);
  const resetWith = async (...next: PeerState[]) => {
    peers.splice(0, 2, ...next);
    await after(3);
    return planNetworks(map, "n9")[0].unroutedAddresses;
  };
  expect(await resetWith("dead", "healthy")).toEqual(["10.0.1.20"]);
  expect(await resetWith("dead", "dead")).toEqual([]);
  expect(await resetWith("healthy", "healthy")).toEqual([]);
});

test("a blocked path is reported, and a stopped swarmd is not", async () => {
  const { after, watch } = start(["blocked", "stopped swarmd"], { isIdle: true });
  await after(45);
  expect([...watch.pathFaults]).toEqual([["n0", { kind: "silent", networkId: "x1" }]]);
});

test.each(listSeeds("1+20"))("a loss of 20% is a fault within 26 s (seed %i)", async (seed) => {
  const { after, host } = start(["healthy", "healthy"], { seed });
  await after(5);
  host.losses = [0.2, 0.2];
  expect(await after(26)).toEqual([{ kind: "packet-loss", detail: "" }]);
  host.losses = [];
  expect(await after(16)).toEqual([]);
});

test.each(listSeeds("1+2"))(
  "2% in each direction is no fault in an hour (seed %i)",
  async (seed) => {
    const { after, counts, host, watch } = start(["healthy", "healthy"], { seed });
    host.losses = [0.04, 0.04];
    await after(3600);
    expect([counts.changes, watch.pathFaults.size]).toEqual([0, 0]);
  },
);

test("a peer that loses packets, or drops large ones, is reported, and this node is not", async () => {
  const { after, backends, host, watch } = start(["healthy", "healthy", "healthy"]);
  Object.assign(host, { losses: [0.3], small: ["n1"] });
  expect(await after(65)).toEqual([]);
  expect(backends()).toEqual(["n1", "n2"]);
  expect([...watch.pathFaults].map(([id, { kind }]) => `${id} ${kind}`).sort()).toEqual([
    "n0 lossy",
    "n1 large",
  ]);
});

test("a node whose large packets reach no peer has an MTU black hole", async () => {
  const { after, host } = start(["healthy", "healthy", "dead"]);
  await after(10);
  host.small = ["n0", "n1"];
  expect(await after(25)).toEqual([{ kind: "mtu-black-hole", detail: "" }]);
  host.small = [];
  expect(await after(25)).toEqual([]);
});

test("a nearly full conntrack table is a fault until it has clearly drained", async () => {
  const { after, host } = start(["healthy"]);
  const counts: number[] = [];
  for (const conntrack of [890, 910, 800, 740]) {
    host.conntrack = conntrack;
    counts.push((await after(2)).length);
  }
  expect(counts).toEqual([0, 1, 1, 0]);
});

test.each([[[]], [["n0"]]])(
  "the only peer is silent whether or not it is down: %j",
  async (downIds) => {
    const { after, watch } = start(["dead"], { downIds });
    await after(45);
    expect([watch.silentNodes, watch.pathFaults.size]).toEqual([1, 1 - downIds.length]);
  },
);
