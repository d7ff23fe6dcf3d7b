import { getCodec } from "@swarmkit/proto";
import type { DeepPartial, WatchMessageEvent } from "@swarmkit/proto/types";
import { describe, expect, test } from "vitest";
import { aNode, aService } from "../../testing/builders.ts";
import { type ClusterEvent, isWanted, toClusterEvent, writeEvent } from "./events.ts";
import { readFilters } from "./filters.ts";

const now = { seconds: 100, nanos: 5 };
const meta = { createdAt: { seconds: 10, nanos: 0 }, updatedAt: { seconds: 20, nanos: 7 } };

function eventOf(change: DeepPartial<WatchMessageEvent>): ClusterEvent {
  const event = toClusterEvent(getCodec("WatchMessageEvent").create(change), now);
  if (event === undefined) throw new Error("no event");
  return event;
}

test("each action has its own timestamp", () => {
  const object = { service: aService({ meta }) };
  const events = (["CREATE", "UPDATE", "REMOVE"] as const).map((word) =>
    eventOf({ action: `WATCH_ACTION_${word}`, object }),
  );
  const found = events.map(({ action, time }) => [action, time.seconds]);
  expect(found).toEqual([
    ["create", 10],
    ["update", 20],
    ["remove", 100],
  ]);
});

test("a service update event lists what changed", () => {
  const container = (image: string) => ({ task: { container: { image } } });
  const old = aService({ spec: { ...container("shop:1"), replicated: { replicas: 1 } } });
  const changed = aService({
    spec: { ...container("shop:2"), replicated: { replicas: 3 } },
    updateStatus: { state: "UPDATING" },
  });
  const change = { object: { service: changed }, oldObject: { service: old } };
  expect(eventOf({ action: "WATCH_ACTION_UPDATE", ...change }).attributes).toEqual({
    name: "web",
    "image.old": "shop:1",
    "image.new": "shop:2",
    "replicas.old": "1",
    "replicas.new": "3",
    "updatestate.new": "updating",
  });
});

test("a node event has the hostname and the node's state", () => {
  const [old, changed] = (["READY", "DOWN"] as const).map((state) => aNode({ status: { state } }));
  const change = { object: { node: changed }, oldObject: { node: old } };
  expect(eventOf({ action: "WATCH_ACTION_UPDATE", ...change }).attributes).toEqual({
    name: "node-1",
    "state.old": "ready",
    "state.new": "down",
  });
});

test("tasks have no events", () => {
  const change = { action: "WATCH_ACTION_CREATE", object: { task: { id: "t" } } } as const;
  expect(toClusterEvent(getCodec("WatchMessageEvent").create(change), now)).toBeUndefined();
});

const event: ClusterEvent = {
  type: "service",
  action: "update",
  id: "abc123",
  attributes: { name: "web", tier: "front" },
  scope: "swarm",
  time: { seconds: 1_797_792_549, nanos: 64_596_550 },
};

test("an event is one line with a full-precision timestamp", () => {
  const text = writeEvent(event);
  expect(text).toContain('"time":1797792549,"timeNano":1797792549064596550}\n');
  expect(JSON.parse(text)).toMatchObject({
    Type: "service",
    Action: "update",
    Actor: { ID: "abc123", Attributes: { name: "web" } },
    scope: "swarm",
  });
});

describe("event filters", () => {
  test.each([
    ["{}", true],
    ['{"type":["service","node"]}', true],
    ['{"type":["node"]}', false],
    ['{"event":["update"]}', true],
    ['{"event":["up"]}', false],
    ['{"scope":["local"]}', false],
    ['{"service":["we"]}', true],
    ['{"service":["abc"]}', true],
    ['{"service":["eb"]}', false],
    ['{"label":["tier"]}', true],
    ['{"label":["tier=front"]}', true],
    ['{"label":["tier=back"]}', false],
    ['{"image":["shop"]}', false],
    ['{"unknown":["x"]}', true],
  ])("%s: %s", (text, expected) => {
    const filters = readFilters(text);
    expect(filters.ok && isWanted(event, filters.value)).toBe(expected);
  });

  test("an image may be named without its tag", () => {
    const container = { ...event, type: "container", attributes: { image: "shop:1" } };
    const filters = readFilters('{"image":["shop"]}');
    expect(filters.ok && isWanted(container, filters.value)).toBe(true);
  });
});
