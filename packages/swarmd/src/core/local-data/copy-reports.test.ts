import { getCodec } from "@swarmkit/proto";
import { listCopies } from "@swarmkit/spec/data-model";
import { blankMarker } from "@swarmkit/spec/records";
import { stackLabel } from "@swarmkit/spec/stack";
import { expect, test } from "vitest";
import { aNode, aService } from "../../testing/builders.ts";
import { ControlCaller } from "../../testing/control-caller.ts";
import { reportCopies } from "./copy-reports.ts";

function report(init, nodeId = "node-1") {
  const annotations = { name: "web", labels: { [stackLabel]: "shop" } };
  const service = aService({ spec: { annotations } });
  const api = new ControlCaller().add("node", aNode()).add("service", service);
  const request = getCodec("ReportCopiesRequest").create({ hostname: "node-1", ...init });
  const outcome = api.write((tx) => reportCopies(request, tx, nodeId));
  return { ...outcome, recordedCount: listCopies(api.store.view()).length };
}

const marker = { ...blankMarker, dataId: "rows", generation: 1, state: "current" };

test("a node learns which of its stacks still have a service", () => {
  expect(report({ stacks: ["shop", "blog"] }).value.stacks).toEqual({ shop: true, blog: false });
});

test.each([
  ["an unknown node", {}, "other", "node not found"],
  ["an invalid name", { copies: [{ name: "../data", marker }] }, "node-1", "an invalid one"],
  ["a huge directory", { directories: { "/a": "x".repeat(5000) } }, "node-1", "invalid directory"],
])("a report with %s is refused", (_, init, nodeId, message) => {
  expect(report(init, nodeId).message).toContain(message);
});

test.each([
  [90, false],
  [91, true],
])("a transaction records 90 of %i new copies (incomplete: %s)", (length, isIncomplete) => {
  const copies = Array.from({ length }, (_, index) => ({ name: `data-${index}`, marker }));
  expect(report({ copies })).toMatchObject({ value: { isIncomplete }, recordedCount: 90 });
});
