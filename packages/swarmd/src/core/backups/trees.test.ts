import { expect, test } from "vitest";
import { aNode } from "../../testing/builders.ts";
import { ComponentHarness } from "../../testing/component-harness.ts";
import { changeCheck } from "./check-job.ts";
import { formatReceipt, listTreeReaders, orderTree } from "./trees.ts";

const trees = { "swarmkit.ts.features": "backup-trees" };
const markers = { ...trees, "swarmkit.ts.feature.volume-markers": "true" };
const aManager = (id, labels, init = {}) =>
  aNode({ id, role: "MANAGER", description: { engine: { labels } }, ...init });
const path = "/db.1.data.tar";

function order({ method = "live", nodeId = "a", other = trees, savedOn = "a", ...given }) {
  const harness = new ComponentHarness([]);
  harness.create("node", aManager("a", trees), aManager("b", other), aNode({ id: "worker" }));
  harness.change((tx) => changeCheck(tx, { damage: given.damage ?? "" }, "repository"));
  const files = [path, "/db.2.data.tar"].map((it) => ({
    path: it,
    hostname: savedOn,
    tree: { snapshotId: `tree of ${it}` },
  }));
  const job = { head: { id: "b2", method }, repositoryId: "repository", sizes: given.sizes ?? {} };
  const catalog = { complete: [{ lineage: "", rule: "", timeMs: 1, files }] };
  return orderTree(harness.view, job, catalog, { path, nodeId, hostname: nodeId });
}

test.each([{ method: "pause" }, { nodeId: "worker" }, { other: {} }])(
  "a volume is saved as an archive with %o",
  (given) => expect(order(given)).toBeUndefined(),
);

test.each([
  [{}, { parentId: `tree of ${path}`, bytesMin: 64 * 2 ** 20 }],
  [{ savedOn: "b" }, { parentId: undefined }],
  [{ damage: "a pack is missing" }, { parentId: undefined }],
  [{ sizes: { [path]: 1e10 } }, { bytesMin: 1e9 }],
])("with %o, a tree is ordered with %o", (given, expected) => {
  expect(order(given)).toMatchObject(expected);
});

test("a receipt fills a tar block, and selects its tree by tags", () => {
  const receipt = formatReceipt(order({}));
  expect(receipt).toMatch(/restic restore latest --tag '?backup=b2,file=db.1.data.tar,format=/);
  expect(receipt.length).toBeGreaterThan(512);
});

test.each([
  ["worker", ["a", "c"]],
  ["b", ["b", "a", "c"]],
  ["c", ["c", "a"]],
])("a tree for %s can be unpacked by %j", (nodeId, readers) => {
  const harness = new ComponentHarness([]);
  harness.create("node", aManager("a", markers), aManager("b", trees), aManager("c", markers));
  harness.create("node", aManager("d", markers, { status: { state: "DOWN" } }), aManager("e", {}));
  expect(listTreeReaders(harness.view, nodeId).map(({ id }) => id)).toEqual(readers);
});
