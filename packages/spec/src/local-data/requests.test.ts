import { expect, test } from "vitest";
import { aCopy, aDatabase, aNode, aRecord } from "../records/testing/objects.ts";
import { toSwarmState } from "../swarm-state.ts";
import { moveRecords } from "./records.ts";
import { checkRecordedRequest, localDataRequests } from "./requests.ts";

const { CancelMove, ChooseCopy, ClearMoves, LeaseCopy } = localDataRequests;
const swarmWith = (...resource) =>
  toSwarmState({ resource, service: [aDatabase()], node: ["a", "b", "c"].map((id) => aNode(id)) });
const cancel = (move, serviceId = "db") =>
  CancelMove({ serviceId, slot: 1 }, swarmWith(aRecord(moveRecords, "db.1", move)), "");

test.each(["requested", "placing", "copying", "copied", "stopping"])(
  "a move can be canceled while it is %s",
  (phase) => {
    expect(cancel({ phase }).writes).toMatchObject([
      { key: "db.1", record: { phase, error: "it was canceled" } },
    ]);
  },
);

test.each([
  { phase: "syncing" },
  { phase: "synced" },
  { phase: "starting" },
  { phase: "done" },
  { phase: "copying", returnReason: "the task did not start" },
])("a move cannot be canceled once its source may have handed over: %o", (move) => {
  expect(cancel(move)).toMatchObject({ finding: { code: "move-not-cancelable", subject: "db.1" } });
});

test("canceling a failed move, or that of an unknown service, changes nothing", () => {
  expect(cancel({ phase: "failed", error: "no space" }).writes).toEqual([]);
  expect(cancel({ phase: "copying" }, "other").writes).toEqual([]);
});

test("the finished moves from a node are cleared, the failed ones first", () => {
  const state = swarmWith(
    aRecord(moveRecords, "db.1", { sourceId: "a", phase: "done" }),
    aRecord(moveRecords, "db.2", { sourceId: "a", phase: "failed" }),
    aRecord(moveRecords, "db.3", { sourceId: "a", phase: "copying" }),
    aRecord(moveRecords, "db.4", { sourceId: "b", phase: "failed" }),
  );
  expect(ClearMoves({ nodeId: "a" }, state, "").writes).toMatchObject([
    { key: "db.2", record: undefined },
    { key: "db.1", record: undefined },
  ]);
});

test.each([
  ["one volume", { isPerNode: false, serviceId: "db" }, ["b"]],
  ["a service's replicas", { isPerNode: true, serviceId: "db" }, []],
  ["a removed service's replicas", { isPerNode: true, serviceId: "gone" }, ["b"]],
])("a choice among the copies of %s (%o) discards those on %j", (_, fields, discardedNodeIds) => {
  const state = swarmWith(...["a", "b"].map((id) => aCopy(id, { ...fields, dataId: id })));
  const request = { name: "data", nodeId: "a", contents: "files", force: false };
  expect(ChooseCopy(request, state, "fresh")).toMatchObject({
    discardedNodeIds,
    writes: [{ record: { nodeId: "a", dataId: "a", replaces: discardedNodeIds.join() } }],
  });
});

test("a replica whose copy is missing starts empty without affecting the others", () => {
  const own = { isPerNode: true, serviceId: "db" };
  const lost = aCopy("a", { ...own, dataId: "lost", presence: "missing" });
  const request = { name: "data", nodeId: "a", contents: "", force: true };
  expect(ChooseCopy(request, swarmWith(lost, aCopy("b", own)), "fresh")).toMatchObject({
    discardedNodeIds: [],
    writes: [{ record: { nodeId: "a", dataId: "fresh", replaces: "lost" } }],
  });
});

test("a copy cannot be chosen on a node that its service's constraints exclude", () => {
  const service = [aDatabase(["node.id==b"])];
  const resource = [aCopy("b", { serviceId: "db" })];
  const state = toSwarmState({ resource, service, node: [aNode("a"), aNode("b")] });
  const request = { name: "data", nodeId: "a", contents: "files", force: true };
  expect(ChooseCopy(request, state, "fresh").finding.code).toBe("copy-unusable");
});

test.each([
  [{}, undefined],
  [{ leaseId: "a/b" }, "invalid-argument"],
  [{ name: "" }, "invalid-argument"],
  [{ operation: "move" }, "invalid-argument"],
  [{ nodeId: "gone" }, "not-found"],
])("the refusal of a lease with %o is: %s", (fields, status) => {
  const request = { leaseId: "lease", name: "data", nodeId: "a", operation: "import", ...fields };
  expect(LeaseCopy(request, swarmWith(), "").status).toBe(status);
});

test.each([
  ["copying", { phase: "copying", error: "canceled" }, undefined],
  ["syncing", { phase: "syncing", error: "canceled" }, "move-not-cancelable"],
  ["copying", { phase: "requested" }, "volume-held"],
  ["copying", { phase: "copied" }, undefined],
])(
  "an older client changes a move that is %s to %o, which is refused as %s",
  (phase, next, code) => {
    const state = swarmWith(aRecord(moveRecords, "db.1", { phase }));
    expect(checkRecordedRequest(state, aRecord(moveRecords, "db.1", next))?.finding.code).toBe(
      code,
    );
  },
);
