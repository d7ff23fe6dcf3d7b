import { expect, test } from "vitest";
import { aCarriedNetwork, aMapOf, aNodePlace, aTaskPlace } from "../../testing/endpoint-world.ts";
import { choosePaths, PathTracker } from "./paths.ts";

const place = (nodeId: string, networkId: string, address: string) => ({
  ...aNodePlace(nodeId, address),
  id: `${nodeId}.${networkId}`,
  networkId,
});

test("each peer is probed once, on the ingress network if both nodes are on it", () => {
  const map = aMapOf({
    networks: [aCarriedNetwork({ id: "a" }), aCarriedNetwork({ id: "mesh", ingress: true })],
    endpoints: [
      place("n2", "a", "10.0.1.2/24"),
      place("n2", "mesh", "10.0.0.2/24"),
      place("n1", "a", "10.0.1.1/24"),
      place("n1", "mesh", "10.0.0.1/24"),
      // One without a place in the mesh, one that shares nothing, and one that is down.
      place("n3", "a", "10.0.1.3/24"),
      place("n4", "b", "10.0.2.4/24"),
      { ...place("n5", "a", "10.0.1.5/24"), state: "DRAINING" },
      aTaskPlace({ taskId: "t1", nodeId: "n1", networkId: "a", address: "10.0.1.9/24" }),
    ],
  });
  expect(choosePaths(map, "n2")).toMatchObject([
    { nodeId: "n3", networkId: "a", address: "10.0.1.3" },
    { nodeId: "n5", isLost: true, isSampled: false, hasTasks: false },
    { nodeId: "n1", networkId: "mesh", address: "10.0.0.1" },
  ]);
});

test("in a large swarm each node probes a subset, and is probed equally often", () => {
  const ids = Array.from({ length: 50 }, (_, index) => `n${100 + index}`);
  const endpoints = ids.map((id, index) => aNodePlace(id, `10.0.1.${index + 1}/24`));
  const map = aMapOf({ networks: [aCarriedNetwork()], endpoints });
  const tried = ids.flatMap((id) => choosePaths(map, id).map(({ nodeId }) => nodeId));
  const counts = ids.map((id) => tried.filter((other) => other === id).length);
  expect(new Set(counts)).toEqual(new Set([20]));
});

test("a path is broken after two failures, and recovers after one success", () => {
  const tracker = new PathTracker();
  const silent = { kind: "silent", networkId: "a" } as const;
  expect(tracker.note(new Map([["n1", silent]]))).toBe(false);
  expect(tracker.faults.size).toBe(0);
  expect(tracker.note(new Map([["n1", silent]]))).toBe(true);
  expect([...tracker.faults]).toEqual([["n1", silent]]);
  expect(tracker.note(new Map([["n1", { ...silent, kind: "large" }]]))).toBe(true);
  expect(tracker.note(new Map([["n1", undefined]]))).toBe(true);
  expect(tracker.faults.size).toBe(0);
});

test("encrypted networks and those with a custom port are probed too, one per port", () => {
  const networks = [
    aCarriedNetwork({ id: "a", options: { "data-path-port": "4790" } }),
    aCarriedNetwork({ id: "b", options: { encrypted: "" } }),
    aCarriedNetwork({ id: "c" }),
    aCarriedNetwork({ id: "mesh", ingress: true }),
  ];
  const endpoints = networks.flatMap(({ id }) => [
    place("n1", id, "10.0.1.1/24"),
    place("n2", id, "10.0.1.2/24"),
  ]);
  const paths = choosePaths(aMapOf({ networks, endpoints }), "n1");
  expect(paths.map(({ networkId }) => networkId)).toEqual(["mesh", "a", "b"]);
});

test("a dead path affects only the networks that use its port", () => {
  const networks = [
    aCarriedNetwork({ id: "a" }),
    aCarriedNetwork({ id: "b", options: { encrypted: "" } }),
  ];
  const endpoints = networks.flatMap(({ id }) =>
    ["n1", "n2"].flatMap((nodeId) => [
      place(nodeId, id, "10.0.1.1/24"),
      aTaskPlace({ taskId: nodeId + id, nodeId, networkId: id }),
    ]),
  );
  const map = aMapOf({ networks, endpoints });
  map.avoid(choosePaths(map, "n1")[1].id, "dead");
  expect(networks.map(({ id }) => map.backendsOf(id, "s1").length)).toEqual([2, 1]);
});
