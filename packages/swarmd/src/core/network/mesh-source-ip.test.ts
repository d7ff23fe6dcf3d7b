import { expect, test } from "vitest";
import { aCarriedNetwork, aMapOf, aNodePlace, aTaskPlace } from "../../testing/endpoint-world.ts";
import { meshBackendIds, type OwnTasks, planSourceIp } from "./mesh-source-ip.ts";

const ingress = aCarriedNetwork({ ingress: true });
const here = aTaskPlace({ taskId: "t1", nodeId: "n1", address: "10.0.1.5/24" });
const there = aTaskPlace({ taskId: "t2", nodeId: "n2", address: "10.0.1.6/24" });
const endpoints = [
  aNodePlace("n1", "10.0.1.2/24"),
  { ...aNodePlace("n2", "10.0.1.3/24"), takesCallers: true },
  aNodePlace("n3", "10.0.1.4/24"),
  here,
  there,
  aTaskPlace({ taskId: "t3", nodeId: "n3", address: "10.0.1.7/24" }),
];
const ownTasks: OwnTasks = {
  hostAddresses: new Map([["t1", "172.18.0.2"]]),
  answering: new Set(),
  hostSubnets: ["172.18.0.0/16"],
};

function plan(network = ingress, own = ownTasks) {
  return planSourceIp(aMapOf({ networks: [network], endpoints }), network, "n1", own);
}

test("the source IP is preserved on nodes that support it", () => {
  expect(plan()).toEqual({
    subnet: "10.0.1.0/24",
    tunnel: "vx4097",
    nodes: [
      { mac: "02:42:0a:00:01:03", mark: 0x8103 },
      { mac: "02:42:0a:00:01:04", mark: 0x8104 },
    ],
    elsewhere: [{ address: "10.0.1.6", mac: "02:42:0a:00:01:03" }],
    here: [{ taskId: "t1", address: "10.0.1.5", hostAddress: "172.18.0.2", isAnswering: false }],
    ambiguous: ["10.0.1.0/24", "172.18.0.0/16"],
  });
});

test("a task that can reply to clients directly is marked as such", () => {
  expect(plan(ingress, { ...ownTasks, answering: new Set(["t1"]) })?.here).toMatchObject([
    { taskId: "t1", isAnswering: true },
  ]);
});

test("the source IP is not preserved with more nodes than marks, or with several tunnels", () => {
  const [subnet] = ingress.subnets;
  expect(
    plan(aCarriedNetwork({ subnets: [{ ...subnet, subnet: "10.0.0.0/16" }] })),
  ).toBeUndefined();
  const second = { subnet: "10.0.2.0/24", vxlanId: 4098 };
  expect(plan(aCarriedNetwork({ subnets: [{ ...subnet }, second] }))).toBeUndefined();
});

test("local backends are the node's running tasks on the ingress network", () => {
  const map = aMapOf({ networks: [ingress], endpoints });
  expect(meshBackendIds(map, "n1")).toEqual(["t1"]);
  expect(meshBackendIds(aMapOf({ networks: [aCarriedNetwork()], endpoints }), "n1")).toEqual([]);
  const starting = { ...here, state: "REACHABLE" } as const;
  expect(meshBackendIds(aMapOf({ networks: [ingress], endpoints: [starting] }), "n1")).toEqual([]);
});
