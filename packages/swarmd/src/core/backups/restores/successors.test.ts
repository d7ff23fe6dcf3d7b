import { formatLoan, listLoans, parseLoan, toLoanClaim } from "@swarmkit/spec/loans";
import { claimKey, claimRecords } from "@swarmkit/spec/records";
import { expect, test } from "vitest";
import { aNode, aService, aTask } from "../../../testing/builders.ts";
import { ComponentHarness } from "../../../testing/component-harness.ts";
import { putRecord } from "../../records/records.ts";
import { succeedNodes } from "./successors.ts";

function recover(harness, labels = {}) {
  let notes = [];
  harness.batch((store) => {
    notes = succeedNodes(store, [{ id: "lost", hostname: "old", labels }]);
  });
  harness.settle();
  return notes;
}

test.each([
  ["node.id == lost", "node.id == successor"],
  ["Node.Hostname!=OLD ", "Node.Hostname!=new"],
  ["node.hostname==lost", undefined],
  ["node.labels.host==old", undefined],
])("a recovery rewrites the constraint '%s' to %s", (constraint, rewritten) => {
  const harness = new ComponentHarness([]);
  const task = { placement: { constraints: [constraint, "node.role==worker"] } };
  const { spec } = aService({ spec: { task } });
  harness.create("node", aNode({ id: "successor", description: { hostname: "new" } }));
  harness.create("service", aService({ spec, previousSpec: spec }));
  harness.create("task", aTask({ spec: task }));
  expect(recover(harness).slice(1)).toEqual(
    rewritten ? [`web now has the constraint ${rewritten}; update your files`] : [],
  );
  const service = harness.get("service", "service-1");
  for (const it of [
    service.spec.task,
    service.previousSpec.task,
    harness.get("task", "task-1").spec,
  ])
    expect(it.placement.constraints).toEqual([rewritten ?? constraint, "node.role==worker"]);
  expect(recover(harness)).toEqual(["new takes the place of old, with its labels"]);
});

test.each([
  [{}, []],
  [{ disk: "hdd" }, [expect.stringContaining("but not disk=ssd, as it has disk=hdd; add a host")]],
])("a host of the same name with the labels %o gets the others", (labels, notes) => {
  const harness = new ComponentHarness([]);
  harness.create("node", aNode({ id: "old", spec: { annotations: { labels } } }));
  const former = { disk: "ssd", zone: "a" };
  expect(recover(harness, former)).toEqual(notes);
  expect(harness.get("node", "old").spec.annotations.labels).toEqual({ ...former, ...labels });
});

test.each([
  [["node.hostname!=a"], ["node.hostname!=a"]],
  [
    ["node.hostname!=a", "node.id!=b"],
    ["node.hostname!=new", "node.id!=successor"],
  ],
])("a node that takes the places of a and b turns %j into %j", (constraints, rewritten) => {
  const harness = new ComponentHarness([]);
  harness.create("node", aNode({ id: "successor", description: { hostname: "new" } }));
  harness.create("service", aService({ spec: { task: { placement: { constraints } } } }));
  const formers = ["a", "b"].map((id) => ({ id, hostname: id, labels: {} }));
  harness.batch((store) => succeedNodes(store, formers));
  harness.settle();
  expect(harness.get("service", "service-1").spec.task.placement.constraints).toEqual(rewritten);
});

test.each([
  ["old", "new"],
  ["node.hostname==old", "new"],
  ["node.role==manager,Node.Hostname == OLD", "new"],
  ["node.id==lost", "new"],
  ["node.id==lost", "old"],
])("a lost host's loans on %s end, and the directory on %s stays protected", (nodes, hostname) => {
  const harness = new ComponentHarness([]);
  harness.create("node", aNode({ id: "successor", description: { hostname } }));
  const others = ["mount/@all:/srv/all", "mount/node.hostname==older:/srv/b"];
  for (const name of [`mount/${nodes}:/srv/data`, `device/${nodes}:/dev/sdb`, ...others]) {
    const claim = toLoanClaim({ ...parseLoan(name).value, stack: "shop", nodeId: "" });
    harness.batch((it) => it.update((tx) => putRecord(tx, claimRecords, claimKey(claim), claim)));
  }
  expect(recover(harness).join()).toMatch(
    new RegExp(`lend shop mount/${hostname}:/srv/data'.*device/${hostname}:`),
  );
  const loans = listLoans(harness.view);
  expect(loans.filter((it) => !it.isEnded).map(formatLoan)).toEqual(others);
  expect(loans.filter((it) => it.isEnded)).toMatchObject([
    { nodes: hostname, nodeId: "successor", source: "/srv/data" },
  ]);
});
