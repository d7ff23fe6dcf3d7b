import { getCodec } from "@swarmkit/proto";
import { findCopy, listCopies } from "@swarmkit/spec/data-model";
import { blankMarker } from "@swarmkit/spec/records";
import { stackLabel } from "@swarmkit/spec/stack";
import { expect, test } from "vitest";
import { aNode, aService } from "../../testing/builders.ts";
import { ControlCaller } from "../../testing/control-caller.ts";
import { succeed } from "../lib/outcome.ts";
import { reportCopies } from "./copy-reports.ts";
import { putCopy } from "./volume-copies.ts";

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

/** The host `alpha` is `node-1` now. The node `former` of its earlier records exists only if it has a state. */
function reportAfter(records, reported, state) {
  const api = new ControlCaller().add("node", aNode());
  if (state) api.add("node", aNode({ id: "former", status: { state } }));
  const former = { ...marker, name: "data", nodeId: "former", hostname: "alpha", basedOn: "" };
  for (const record of records) api.write((tx) => succeed(putCopy(tx, { ...former, ...record })));
  const copies = [{ name: "data", marker: { ...marker, ...reported } }];
  const request = getCodec("ReportCopiesRequest").create({ hostname: "alpha", copies });
  const { changes } = api.write((tx) => reportCopies(request, tx, "node-1")).value;
  const wanted = changes.map((it) => it.marker);
  return { wanted, former: findCopy(api.store.view(), "data", "former") };
}

test("a copy without a marker of its own is marked as discarded once another is chosen", () => {
  const chosen = {
    nodeId: "b",
    hostname: "beta",
    presence: "chosen",
    dataId: "other",
    replaces: "rows",
  };
  expect(reportAfter([chosen], { generation: 0 }).wanted).toMatchObject([
    { state: "discarded", generation: 1, successor: "beta" },
  ]);
});

test("a rejoined host inherits a choice, unless another host has written its marker", () => {
  const chosen = { presence: "chosen", generation: 2 };
  const written = { nodeId: "b", presence: "reported", generation: 2 };
  expect(reportAfter([chosen], {}).wanted).toMatchObject([{ generation: 2 }]);
  expect(reportAfter([chosen, written], {}).wanted).toEqual([]);
});

test.each([
  ["DOWN", [{ generation: 2 }]],
  ["READY", []],
])("the namesake of a node that is %s inherits the choices %j", (state, wanted) => {
  const chosen = { presence: "chosen", generation: 2 };
  expect(reportAfter([chosen], {}, state).wanted).toMatchObject(wanted);
});

test("a move's target that rejoins with an incoming copy is told to make it current", () => {
  const arrived = { presence: "assumed", generation: 2, moveId: "move" };
  expect(
    reportAfter([arrived], { generation: 2, state: "incoming", moveId: "move" }),
  ).toMatchObject({
    wanted: [{ state: "current" }],
    former: { state: "current" },
  });
});
