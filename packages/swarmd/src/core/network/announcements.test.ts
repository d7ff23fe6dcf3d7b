import { getCodec } from "@swarmkit/proto";
import { beforeEach, expect, test } from "vitest";
import { NetworkDb } from "../gossip/network-db.ts";
import { readEndpoints } from "../gossip/records.ts";
import { announce, planAnnouncements } from "./announcements.ts";
import { EndpointMap } from "./endpoint-map.ts";

const network = getCodec("CarriedNetwork").create({ id: "n1", name: "back" });
const node = getCodec("CarriedEndpoint").create({
  id: "o.n1",
  networkId: "n1",
  address: "10.0.1.3/24",
  nodeId: "o",
  nodeAddress: "192.0.2.1",
});
const task = getCodec("CarriedEndpoint").create({
  ...node,
  id: "t.n1",
  address: "10.0.1.5/24",
  taskId: "t",
  serviceId: "s",
  taskName: "web.1",
  state: "ACTIVE",
});
const other = { ...task, id: "u.n1", address: "10.0.1.6/24", nodeId: "p" };
const place = { networkId: "n1", virtualAddress: "10.0.1.2/24", aliases: ["www"] };
const service = getCodec("CarriedService").create({ id: "s", name: "web", places: [place] });

let db: NetworkDb;
let keys: number;

beforeEach(() => {
  db = new NetworkDb({ own: "me", broadcast: () => undefined, changed: () => undefined });
  db.join("n1", 0);
  keys = 0;
});

/** What is said of the tasks then, by keys. */
function say(...endpoints: readonly (typeof task)[]): ReadonlyMap<string, unknown> {
  const map = new EndpointMap();
  const told = { isComplete: true, networks: [network], services: [service] };
  map.take(getCodec("EndpointsMessage").create({ ...told, endpoints: [node, ...endpoints] }));
  const announcements = planAnnouncements(map, "n1", { id: "o", withdrawn: new Set() });
  const makeKey = (): string => {
    keys += 1;
    return `k${keys}`;
  };
  announce(db, "n1", announcements, { makeKey, now: 0 });
  const said = readEndpoints(db.entriesOf("n1")).filter(({ peer }) => peer.ip !== node.address);
  return new Map(said.map(({ key, names }) => [key, names?.isDisabled]));
}

test("only this node's endpoints are announced, with all fields that engines need", () => {
  say(task, other);
  const [own, named] = readEndpoints(db.entriesOf("n1"));
  const host = "192.0.2.1";
  expect(own?.peer).toEqual({ ip: "10.0.1.3/24", mac: "02:42:0a:00:01:03", host });
  expect(own?.names).toBeUndefined();
  expect(named?.peer).toEqual({ ip: "10.0.1.5/24", mac: "02:42:0a:00:01:05", host });
  expect(named?.names).toMatchObject({
    name: "web.1.t",
    serviceName: "web",
    serviceId: "s",
    virtualIp: "10.0.1.2",
    ip: "10.0.1.5",
    serviceAliases: ["www"],
    ports: [],
  });
  expect(db.entriesOf("n1")).toHaveLength(3);
});

test("a task is reachable before it has DNS names, and loses them before it is removed", () => {
  expect([...say({ ...task, state: "REACHABLE" })]).toEqual([["k2", undefined]]);
  expect([...say(task)]).toEqual([["k2", false]]);
  expect([...say({ ...task, state: "DRAINING" })]).toEqual([["k2", true]]);
  expect([...say()]).toEqual([]);
});

test("a task that accepts connections again after draining gets a new key", () => {
  say(task);
  say({ ...task, state: "DRAINING" });
  expect([...say(task)]).toEqual([["k3", false]]);
});

test("a task that never had DNS names gets none while it is stopping", () => {
  say({ ...task, state: "REACHABLE" });
  expect([...say({ ...task, state: "DRAINING" })]).toEqual([["k2", undefined]]);
});

test("unchanged entries are not announced again", () => {
  say(task);
  while (db.takeBroadcasts("n1", 10_000, { copies: 1, overhead: 0 }).length > 0);
  say(task);
  expect(db.hasBroadcasts("n1")).toBe(false);
});
