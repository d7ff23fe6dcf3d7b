import { listCopies } from "@swarmkit/spec/data-model";
import { slotRecords } from "@swarmkit/spec/local-data";
import { expect, test } from "vitest";
import { aNode, aService } from "../../../testing/builders.ts";
import { ComponentHarness } from "../../../testing/component-harness.ts";
import { findRecord, putRecord } from "../../records/records.ts";
import { adoptSlots } from "./infer-copies.ts";

test.each([
  ["service-1", false, ["data", "web-2"]],
  ["removed", false, ["data", "web-2"]],
  ["service-1", true, []],
])("a slot of %s (indexed: %s) adds %j to the index", (serviceId, isIndexed, names) => {
  const harness = new ComponentHarness([]);
  harness.create("node", aNode());
  harness.create("service", aService());
  const volumes = ["data", "{{.Service.Name}}-{{.Task.Slot}}"];
  const slot = { serviceId, slot: 2, nodeId: "node-1", volumes, isIndexed };
  harness.change((tx) => putRecord(tx, slotRecords, "web.2", slot));
  harness.batch(adoptSlots);
  harness.settle();
  const copy = { serviceId, nodeId: "node-1", writer: "web.2", presence: "assumed" };
  expect(listCopies(harness.view)).toMatchObject(names.map((name) => ({ ...copy, name })));
  expect(findRecord(harness.view, slotRecords, "web.2")).toEqual({ ...slot, isIndexed: true });
});
