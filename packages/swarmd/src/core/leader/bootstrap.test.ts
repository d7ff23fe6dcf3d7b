import { getCodec } from "@swarmkit/proto";
import { expect, test } from "vitest";
import { testEpoch } from "../../testing/builders.ts";
import { createIdSource } from "../lib/ids.ts";
import { createPrng } from "../lib/prng.ts";
import type { ClusterInit } from "../model/new-cluster.ts";
import { MemoryStore } from "../store/memory-store.ts";
import { bootstrap } from "./bootstrap.ts";

const clusterInit: ClusterInit = {
  id: "cluster1",
  rootCertificatePem: new TextEncoder().encode("certificate"),
  rootKeyPem: new TextEncoder().encode("key"),
  rootDigest: "sha256:00",
  joinTokens: { worker: "w", manager: "m" },
  heartbeatTicks: 1,
  electionTicks: 10,
};

function run(store: MemoryStore, index: number, withBootstrap: boolean): boolean {
  const options = {
    nodeId: "node1",
    clusterInit: withBootstrap ? clusterInit : undefined,
    ids: createIdSource(createPrng(index)),
    randomBytes: (length: number) => new Uint8Array(length).fill(index),
  };
  const done = store.transact({ index, now: testEpoch }, (tx) => bootstrap(tx, options));
  if (!done.ok) throw new Error(done.message);
  if (done.proposal !== undefined) store.commit(done.proposal);
  return done.value.ok;
}

test("a new swarm gets SwarmKit's default cluster and its manager's node", () => {
  const store = new MemoryStore({ encodeAction: getCodec("StoreAction").encode });
  expect(run(store, 1, true)).toBe(true);
  expect(store.view().get("cluster", "cluster1")?.spec).toEqual(
    getCodec("ClusterSpec").create({
      annotations: { name: "default" },
      orchestration: { taskHistoryRetentionLimit: 5 },
      raft: {
        snapshotInterval: 10_000,
        logEntriesForSlowFollowers: 500,
        heartbeatTick: 1,
        electionTick: 10,
      },
      dispatcher: { heartbeatPeriod: { seconds: 5 } },
      caConfig: { nodeCertExpiry: { seconds: 7_776_000 } },
    }),
  );
  const node = store.view().get("node", "node1");
  expect(node).toMatchObject({
    role: "MANAGER",
    spec: { desiredRole: "MANAGER", membership: "ACCEPTED" },
    certificate: { cn: "node1", status: { state: "ISSUED" } },
  });
});

test("a new swarm has the ingress network and the predefined networks", () => {
  const store = new MemoryStore({ encodeAction: getCodec("StoreAction").encode });
  run(store, 1, true);
  const networks = store.view().find("network", { by: "all" });
  const specs = networks.map(({ spec }) => [
    spec.annotations.name,
    spec.ingress,
    spec.driverConfig?.name,
    spec.annotations.labels,
  ]);
  const predefined = { "com.docker.swarm.predefined": "true" };
  expect(specs.sort()).toEqual([
    ["bridge", false, "bridge", predefined],
    ["host", false, "host", predefined],
    ["ingress", true, "", {}],
  ]);
});

test("a removed ingress network is not recreated", () => {
  const store = new MemoryStore({ encodeAction: getCodec("StoreAction").encode });
  run(store, 1, true);
  const ingress = store.view().find("network", { by: "name", name: "ingress" })[0]?.id ?? "";
  const removed = store.transact({ index: 2, now: testEpoch }, (tx) =>
    tx.remove("network", ingress),
  );
  if (removed.ok && removed.proposal !== undefined) store.commit(removed.proposal);
  run(store, 3, false);
  expect(store.view().count("network")).toBe(2);
});

test("a later leader changes nothing", () => {
  const store = new MemoryStore({ encodeAction: getCodec("StoreAction").encode });
  run(store, 1, true);
  const before = store.view().get("cluster", "cluster1");
  expect(run(store, 2, false)).toBe(true);
  expect(store.view().get("cluster", "cluster1")).toBe(before);
});

test("an empty store without bootstrap data is reported as uninitialized", () => {
  const store = new MemoryStore({ encodeAction: getCodec("StoreAction").encode });
  expect(run(store, 1, false)).toBe(false);
  expect(store.view().count("node")).toBe(0);
});

test("every bootstrap object round-trips through the wire format", () => {
  const store = new MemoryStore({ encodeAction: getCodec("StoreAction").encode });
  run(store, 1, true);
  for (const [table, name] of [
    ["cluster", "Cluster"],
    ["node", "Node"],
    ["network", "Network"],
  ] as const) {
    const [object] = store.view().find(table, { by: "all" });
    const codec = getCodec(name) as {
      encode(value: unknown): Uint8Array;
      decode(bytes: Uint8Array): unknown;
    };
    expect(codec.decode(codec.encode(object))).toEqual(object);
  }
});
