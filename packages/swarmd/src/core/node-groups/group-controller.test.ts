import { outageMessages, withHostFaults } from "@swarmkit/spec/fitness";
import { nodeMarkers, reportedLabels } from "@swarmkit/spec/labels";
import { expect, test } from "vitest";
import { aCluster, aNode } from "../../testing/builders.ts";
import { groupRecords, machineRecords, newGroup, newMachine } from "../records/node-groups.ts";
import { findRecord, putRecord } from "../records/records.ts";
import { Draft } from "../store/draft.ts";
import { createRoot } from "../store/root.ts";
import { GroupController } from "./group-controller.ts";

const group = { ...newGroup, id: "g", name: "pool", max: 1, replaceAfterMs: 1000 };
const machine = { ...newMachine, name: "pool-m", groupId: "g", phase: "member", nodeId: "n" };
const healthy = { labels: { [reportedLabels.version]: "1.0.0" } };

function createController() {
  return new GroupController({
    ids: () => "id",
    hash: String,
    randomBytes: (count) => new Uint8Array(count),
    wallNow: () => 0,
    findCertificateExpiry: () => 0,
  });
}

test.each([
  ["starts-failing", undefined, "member"],
  ["starts-failing", {}, "deleting"],
  ["starts-failing", { names: ["data"] }, "kept"],
  ["starts-failing", { error: "timed out" }, "kept"],
  ["engine-stopped", undefined, "deleting"],
])("with the fault %s and the volume report %j, a machine's phase is %s", (kind, report, phase) => {
  const description = { hostname: "m", engine: withHostFaults(healthy, [{ kind, detail: "" }]) };
  const controller = createController();
  expect.assertions(1);
  new Draft(createRoot(), { index: 1, now: 0 }).run((tx) => {
    tx.create("cluster", aCluster());
    tx.create("node", aNode({ id: "n", description, status: { state: "READY" } }));
    putRecord(tx, groupRecords, group.id, group);
    putRecord(tx, machineRecords, machine.name, machine);
    const store = { get: tx.get.bind(tx), find: tx.find.bind(tx), update: (change) => change(tx) };
    for (let now = 0; now < 5000; now += 500) {
      const world = { committed: store, store, now };
      for (const job of controller.step(group, world, false)) {
        const result = { list: { names: [machine.name] }, report }[job.kind];
        if (result) controller.finished(job, result, world);
      }
    }
    expect(findRecord(tx, machineRecords, machine.name).phase).toBe(phase);
  });
});

const down = { state: "DOWN" };
const awaited = { state: "UNKNOWN", message: outageMessages.awaited };

test.each([
  ["removing", down, ["deleting", "deleting", "kept"], /pool-c is not deleted/],
  ["removing", awaited, ["deleting", "deleting", "kept"], /pool-c is not deleted/],
  ["removing", { state: "UNKNOWN" }, ["draining", "draining", "member"], /^$/],
  ["active", down, ["member", "member", "member"], /3 workers are down/],
])("a group that is %s, with all nodes %j, has the phases %j", (state, status, phases, error) => {
  const controller = createController();
  const shrunk = { ...group, state, max: 0, replaceAfterMs: 300_000 };
  const names = ["pool-a", "pool-b", "pool-c"];
  expect.assertions(2);
  new Draft(createRoot(), { index: 1, now: 0 }).run((tx) => {
    tx.create("cluster", aCluster());
    putRecord(tx, groupRecords, group.id, shrunk);
    for (const name of names) {
      const labels = name === "pool-c" ? { [nodeMarkers.keep]: "it has files" } : {};
      const description = { hostname: name, engine: healthy };
      tx.create(
        "node",
        aNode({ id: name, description, status, spec: { annotations: { labels } } }),
      );
      putRecord(tx, machineRecords, name, { ...machine, name, nodeId: name });
    }
    const store = { get: tx.get.bind(tx), find: tx.find.bind(tx), update: (change) => change(tx) };
    const listed = new Set(names);
    const seen = new Map();
    for (let now = 0; now < 20_000; now += 500) {
      const world = { committed: store, store, now };
      for (const job of controller.step(shrunk, world, false)) {
        if (job.kind === "delete") listed.delete(job.name);
        controller.finished(job, { names: [...listed] }, world);
      }
      if (now === 500)
        for (const name of names) seen.set(name, findRecord(tx, machineRecords, name).phase);
    }
    expect([...seen.values()]).toEqual(phases);
    expect(findRecord(tx, groupRecords, group.id).error).toMatch(error);
  });
});
