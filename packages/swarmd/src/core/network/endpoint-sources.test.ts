import { getCodec } from "@swarmkit/proto";
import { beforeEach, expect, test } from "vitest";
import { EndpointMap } from "./endpoint-map.ts";

const network = getCodec("CarriedNetwork").create({ id: "n1", name: "back" });
const told = getCodec("CarriedEndpoint").create({
  id: "t1.n1",
  networkId: "n1",
  address: "10.0.1.5/24",
  nodeId: "d1",
  nodeAddress: "192.0.2.1",
  taskId: "t1",
  serviceId: "s1",
  taskName: "web.1",
  state: "ACTIVE",
  byGossip: true,
});
const heard = getCodec("CarriedEndpoint").create({
  ...told,
  id: "n1 k1",
  nodeId: "member",
  nodeAddress: "198.51.100.1",
  mac: "02:42:aa:aa:aa:aa",
  taskName: "other",
  aliases: ["0123456789ab"],
});

let map: EndpointMap;

beforeEach(() => {
  map = new EndpointMap();
});

function tell(endpoints: readonly (typeof told)[]): void {
  const message = { isComplete: true, index: 1, networks: [network], endpoints };
  map.take(getCodec("EndpointsMessage").create(message));
}

function hear(endpoints: readonly (typeof told)[]): void {
  map.hear("n1", { endpoints, services: [] });
}

const all = () => [...map.endpoints.values()];

test("an endpoint known only from gossip is added and removed with its gossip entry", () => {
  tell([]);
  hear([heard]);
  expect(all()).toEqual([heard]);
  hear([]);
  expect(all()).toEqual([]);
});

test("manager data takes precedence, but MAC, node address and aliases come from gossip", () => {
  const { aliases, mac, nodeAddress } = heard;
  const both = [{ ...told, aliases, mac, nodeAddress }];
  hear([heard]);
  tell([told]);
  expect(all()).toEqual(both);
  tell([]);
  hear([]);
  tell([told]);
  hear([heard]);
  expect(all()).toEqual(both);
  hear([]);
  expect(all()).toEqual([told]);
});

test("gossip about tasks on swarmd nodes is ignored", () => {
  const own = { ...told, byGossip: false };
  tell([own]);
  hear([heard]);
  expect(all()).toEqual([own]);
});

test("no endpoint is lost when manager data disappears and returns", () => {
  tell([told]);
  hear([heard]);
  tell([]);
  expect(all()).toEqual([heard]);
  tell([told]);
  expect(map.tasksNamed("n1", "0123456789ab")).toHaveLength(1);
  expect(all()).toHaveLength(1);
});

test("a service is found in each of the networks in which gossip knows it", () => {
  const place = { networkId: "n1", virtualAddress: "10.0.1.2", aliases: [] };
  const service = getCodec("CarriedService").create({ id: "s1", name: "web", places: [place] });
  const elsewhere = { ...service, places: [{ ...place, networkId: "n2" }] };
  map.hear("n1", { endpoints: [], services: [service] });
  map.hear("n2", { endpoints: [], services: [elsewhere] });
  expect(map.servicesNamed("n1", "web")).toHaveLength(1);
  expect(map.servicesNamed("n2", "web")).toHaveLength(1);
  map.hear("n2", { endpoints: [], services: [] });
  expect(map.servicesNamed("n2", "web")).toHaveLength(0);
  expect(map.servicesNamed("n1", "web")).toHaveLength(1);
});
