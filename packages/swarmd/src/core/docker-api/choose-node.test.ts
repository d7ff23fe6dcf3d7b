import type { DeepPartial, Node } from "@swarmkit/proto/types";
import { expect, test } from "vitest";
import { aNode } from "../../testing/builders.ts";
import { type ContainerNeeds, chooseNode, constrainToFiles, relaxForFiles } from "./choose-node.ts";

const oldLabels = { "swarmkit.ts.version": "0.2.0" };
const labels = { ...oldLabels, "swarmkit.ts.standalone": "true" };

function node(id: string, init: DeepPartial<Node> = {}, engine: object = {}): Node {
  return aNode({
    id,
    ...init,
    description: { engine: { engineVersion: "28.5.2", labels, ...engine } },
  });
}

const [one, two, three] = [node("one"), node("two"), node("three")];
const usage = new Map([
  ["one", { containerCount: 2, reservedBytes: 0, hostPorts: new Set<string>() }],
  ["two", { containerCount: 0, reservedBytes: 7 * 2 ** 30, hostPorts: new Set(["80/tcp"]) }],
  ["three", { containerCount: 1, reservedBytes: 0, hostPorts: new Set<string>() }],
]);

function choose(needs: Partial<ContainerNeeds>, nodes = [one, two, three]): string {
  const none = {
    constraints: [],
    containers: [],
    volumes: [],
    files: undefined,
    hostPorts: [],
    preferences: [],
    weakPreferences: [],
  };
  const all = { ...none, needsOverlay: false, newestField: undefined, reservedBytes: 0, ...needs };
  const choice = chooseNode(nodes, all, usage);
  if (!choice.ok) return choice.message;
  return [choice.value.node?.id ?? "as a service", ...choice.value.warnings].join("; ");
}

const data = { name: "data", nodeIds: ["one"] };

test.each<[string, Partial<ContainerNeeds>, string]>([
  ["the node with the fewest containers", {}, "two"],
  ["a node where the port is free", { hostPorts: ["80/tcp"] }, "three"],
  ["a node with enough memory", { reservedBytes: 2 * 2 ** 30 }, "three"],
  ["the node of the volume", { volumes: [data], preferences: [["two"]] }, "one"],
  [
    "a preferred node, even if the port is in use",
    { hostPorts: ["80/tcp"], preferences: [["gone"], ["two"]] },
    "two",
  ],
  [
    "a free port over a weak preference",
    { hostPorts: ["80/tcp"], weakPreferences: [["two", "one"]] },
    "one",
  ],
  [
    "the node that used the volume first",
    { volumes: [{ name: "data", nodeIds: ["one", "two"], isRanked: true }] },
    "one",
  ],
  [
    "the constraint over the volume, with a warning",
    { volumes: [data], constraints: ["node.hostname==three"] },
    "three; volume data is on one, so this container uses a separate volume on three",
  ],
])("chooses %s", (_, needs, expected) => {
  expect(choose(needs)).toBe(expected);
});

test("a container never starts with an empty volume because its data is unavailable", () => {
  const down = node("one", { status: { state: "DOWN" } });
  expect(choose({ volumes: [data] }, [down, two])).toBe(
    "no suitable node for the container: volume data is on one; one is down",
  );
  expect(choose({ volumes: [data, { name: "logs", nodeIds: ["two"] }] })).toBe(
    "no suitable node for the container: volume data is on one; volume logs is on two; use constraints to keep them on one node",
  );
});

test("an engine that would ignore a field is not used", () => {
  const old = node("two", {}, { engineVersion: "20.10.24+dfsg1" });
  const newestField = { path: "Subpath", since: 45 };
  expect(choose({ newestField }, [one, old])).toBe("one");
  expect(choose({ newestField }, [old])).toContain("but Subpath requires 26 or later");
});

test("the reason is given for each node", () => {
  const drained = node("two", { spec: { availability: "DRAIN" } });
  expect(choose({ needsOverlay: true }, [one, drained])).toBe(
    "no suitable node for the container: one does not support overlay networks; two is drained",
  );
});

test("the container becomes a service only if the matching nodes or the leader are too old", () => {
  const old = node("two", {}, { labels: oldLabels });
  const oldLeader = node("two", { managerStatus: { leader: true } }, { labels: oldLabels });
  expect(choose({}, [one, old])).toBe("one");
  expect(choose({ constraints: ["node.hostname==two"] }, [one, old])).toBe("as a service");
  expect(choose({}, [one, oldLeader])).toBe("as a service");
});

const files = { name: "/backup", nodeIds: ["three"] };

test("a bind mount leaves its node only if a constraint excludes that node", () => {
  const elsewhere = { name: "other", nodeIds: ["one"] };
  const influences: readonly Partial<ContainerNeeds>[] = [
    {},
    { preferences: [["one"]] },
    { volumes: [elsewhere] },
    { volumes: [{ name: "data", nodeIds: ["one", "three"], isRanked: true }] },
    { containers: [elsewhere] },
  ];
  const refusal = /^no suitable node.* is on one.*"\/backup" is on three.*constraint:node==NODE/;
  for (const [index, influence] of influences.entries()) {
    for (const constraints of [[], ["node.hostname!=two"]])
      expect(choose({ ...influence, files, constraints })).toMatch(index < 2 ? /^three$/ : refusal);
    expect(choose({ ...influence, files, constraints: ["node.hostname==one"] })).toBe("one");
  }
});

test.each([
  ["is drained", node("three", { spec: { availability: "DRAIN" } })],
  ["does not support standalone containers", node("three", {}, { engineVersion: "process" })],
])("a bind mount is refused if its node %s", (reason, serving) => {
  expect(choose({ files }, [one, serving])).toContain(`is on three; three ${reason}`);
});

test("a container that runs as a service stays with its files in the same cases", () => {
  expect(constrainToFiles([], three)).toEqual(["node.id==three"]);
  expect(constrainToFiles(["node.hostname==one"], three)).toEqual(["node.hostname==one"]);
});

test("a soft constraint does not take a container away from its files", () => {
  const relax = (hardConstraints: readonly string[], soft: string) =>
    relaxForFiles({ constraints: [...hardConstraints, soft], hardConstraints }, three);
  expect(relax(["node.id!=two"], "node.id==one")).toEqual({
    constraints: ["node.id!=two"],
    warnings: [expect.stringMatching(/soft conditions are ignored.* on three/)],
  });
  expect(relax([], "node.id!=one")).toEqual({ constraints: ["node.id!=one"], warnings: [] });
  expect(relax(["node.id!=three"], "node.id==one")).toEqual({
    constraints: ["node.id!=three", "node.id==one"],
    warnings: [],
  });
});
