import { withHostFaults } from "@swarmkit/spec/fitness";
import { reportedLabels } from "@swarmkit/spec/labels";
import { expect, test } from "vitest";
import { aCluster, aNode } from "../../testing/builders.ts";
import { groupRecords, machineRecords, newGroup, newMachine } from "../records/node-groups.ts";
import { findRecord, putRecord } from "../records/records.ts";
import { Draft } from "../store/draft.ts";
import { createRoot } from "../store/root.ts";
import { GroupController } from "./group-controller.ts";

const group = { ...newGroup, id: "g", name: "pool", max: 1, replaceAfterMs: 1000 };
const machine = { ...newMachine, name: "pool-m", groupId: "g", phase: "member", nodeId: "n" };

test.each([
  ["starts-failing", undefined, "member"],
  ["starts-failing", {}, "deleting"],
  ["starts-failing", { names: ["data"] }, "kept"],
  ["starts-failing", { error: "timed out" }, "kept"],
  ["engine-stopped", undefined, "deleting"],
])("with the fault %s and the volume report %j, a machine's phase is %s", (kind, report, phase) => {
  const healthy = { labels: { [reportedLabels.version]: "1.0.0" } };
  const description = { hostname: "m", engine: withHostFaults(healthy, [{ kind, detail: "" }]) };
  const controller = new GroupController({
    ids: () => "id",
    hash: String,
    randomBytes: (count) => new Uint8Array(count),
    wallNow: () => 0,
    findCertificateExpiry: () => 0,
  });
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
