import { getCodec } from "@swarmkit/proto";
import { expect, test } from "vitest";
import { aCopy, aDatabase, aNode } from "../../records/testing/objects.ts";
import { toSwarmState } from "../../swarm-state.ts";
import { slotOfService } from "../volume-mounts.ts";
import { locateVolumes } from "./volume-locator.ts";

const down = { status: { state: "DOWN" } };
const drained = { spec: { availability: "DRAIN" } };
const namedA = { description: { hostname: "a" } };

// The nodes a and b have the same markers, as a cloned or rejoined host does. The copy on a was used last.
test.each([
  ["takes the last used one", {}, "a"],
  ["avoids a node that is down", { a: down }, "b"],
  ["avoids a drained node", { a: drained }, "b"],
  ["follows its constraints", { constraints: ["node.id==b"] }, "b"],
  ["waits for the last used one if none is open", { a: down, b: drained }, "a"],
  ["joins a running writer", { writerOn: "b" }, "b"],
  ["stays where it has written", { wroteOn: "b" }, "b"],
  ["does not leave its node for a clone", { wroteOn: "a", a: down }, "a"],
  ["follows its host when that rejoins", { wroteOn: "a", a: down, b: namedA }, "b"],
  ["does not leave a node that is up for a namesake", { wroteOn: "b", b: namedA }, "b"],
])("among identical copies, a slot %s", (_, given, expected) => {
  const service = aDatabase(given.constraints);
  const copyOn = (id, usedAt) => aCopy(id, { usedAt, writer: given.wroteOn === id ? "db.1" : "" });
  const writer = { id: "task", desiredState: "RUNNING", spec: service.spec.task };
  const state = toSwarmState({
    service: [service],
    node: [aNode("a", given.a), aNode("b", given.b)],
    resource: [copyOn("a", 2), copyOn("b", 1)],
    task: given.writerOn ? [getCodec("Task").create({ ...writer, nodeId: given.writerOn })] : [],
  });
  const locations = locateVolumes(state, slotOfService(service, 1));
  expect(locations.map(({ node }) => node?.id)).toEqual([expected]);
});

const ofSlot = (slot) => ({
  dataId: `${slot}`,
  isPerNode: true,
  serviceId: "gone",
  writer: `old.${slot}`,
});

test.each([
  [1, ["a"]],
  [2, ["b"]],
  [3, []],
])("slot %i of several takes over a removed service's copy on %j", (slot, nodeIds) => {
  const single = aDatabase();
  const service = { ...single, spec: { ...single.spec, replicated: { replicas: 3 } } };
  const resource = [aCopy("a", ofSlot(1)), aCopy("b", ofSlot(2))];
  const state = toSwarmState({ resource, service: [service], node: [aNode("a"), aNode("b")] });
  const locations = locateVolumes(state, slotOfService(service, slot));
  expect(locations.map(({ node }) => node?.id)).toEqual(nodeIds);
});

test.each([
  [false, []],
  [true, ["a"]],
])("next to a global service (read-only: %s), a new slot is bound to %j", (readonly, nodeIds) => {
  const service = aDatabase();
  const task = { container: { mounts: [{ type: "VOLUME", source: "data", readonly }] } };
  const global = getCodec("Service").create({ id: "agent", spec: { global: {}, task } });
  const state = toSwarmState({
    resource: [aCopy("a")],
    service: [service, global],
    node: [aNode("a")],
  });
  const locations = locateVolumes(state, slotOfService(service, 1));
  expect(locations.map(({ node }) => node?.id)).toEqual(nodeIds);
});

test.each([
  [1, [1]],
  [2, []],
])("among unrelated copies, a job with %i completions has %j alternatives", (total, counts) => {
  const spec = { task: aDatabase().spec.task, replicatedJob: { totalCompletions: total } };
  const job = getCodec("Service").create({ id: "job", spec });
  const resource = ["a", "b"].map((id) => aCopy(id, { dataId: id }));
  const state = toSwarmState({ resource, service: [job], node: [aNode("a"), aNode("b")] });
  const locations = locateVolumes(state, slotOfService(job, 0));
  expect(locations.map(({ alternatives }) => alternatives.length)).toEqual(counts);
});
