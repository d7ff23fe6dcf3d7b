import { listCopies } from "@swarmkit/spec/data-model";
import { planCopyRecord, slotRecords } from "@swarmkit/spec/local-data";
import { expect, test } from "vitest";
import { aNode, aService, aTask } from "../../../testing/builders.ts";
import { ComponentHarness } from "../../../testing/component-harness.ts";
import { putCopy } from "../../local-data/volume-copies.ts";
import { findRecord, putRecord } from "../../records/records.ts";
import { adoptSlots, followTask } from "./infer-copies.ts";

test.each([
  ["service-1", false, ["data", "web-2"]],
  ["removed", false, ["data", "web-2"]],
  ["service-1", true, []],
])("a slot of %s (indexed: %s) adds %j to the index", (serviceId, isIndexed, names) => {
  const harness = new ComponentHarness([]);
  harness.create("node", aNode());
  harness.create("service", aService());
  const volumes = ["data", "{{.Service.Name}}-{{.Task.Slot}}"];
  const mounts = { volumes, keptPaths: [], readVolumes: [] };
  const slot = { serviceId, slot: 2, nodeId: "node-1", ...mounts, isIndexed };
  harness.change((tx) => putRecord(tx, slotRecords, "web.2", slot));
  harness.batch(adoptSlots);
  harness.settle();
  const copy = { serviceId, nodeId: "node-1", writer: "web.2", presence: "assumed" };
  expect(listCopies(harness.view)).toMatchObject(names.map((name) => ({ ...copy, name })));
  expect(findRecord(harness.view, slotRecords, "web.2")).toEqual({ ...slot, isIndexed: true });
});

const spec = { container: { mounts: [{ type: "VOLUME", source: "data", target: "/data" }] } };

function withCopy(presence, generation) {
  const harness = new ComponentHarness([]);
  const place = { name: "data", nodeId: "node-1", hostname: "alpha" };
  const copy = planCopyRecord([], place, presence, { dataId: "rows", generation });
  harness.change((tx) => putCopy(tx, copy));
  return harness;
}

test.each([
  [1, 0],
  [2, 1],
])("a rejected task's reservation of generation %i leaves %i records", (generation, count) => {
  const harness = withCopy("reserved", generation);
  const task = aTask({ nodeId: "node-1", spec, status: { state: "REJECTED" } });
  harness.batch((store) => followTask(store, task));
  expect(listCopies(harness.latest)).toHaveLength(count);
});

test("a slot's copy on a removed node keeps its host's name", () => {
  const harness = withCopy("reported", 0);
  const slot = {
    serviceId: "db",
    slot: 1,
    nodeId: "node-1",
    volumes: ["data"],
    keptPaths: [],
    isIndexed: false,
  };
  harness.change((tx) => putRecord(tx, slotRecords, "db.1", slot));
  harness.batch(adoptSlots);
  expect(listCopies(harness.latest)).toMatchObject([{ hostname: "alpha", writer: "db.1" }]);
});
