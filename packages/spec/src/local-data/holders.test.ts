import { expect, test } from "vitest";
import { aNode, aRecord } from "../records/testing/objects.ts";
import { toSwarmState } from "../swarm-state.ts";
import { findHolder } from "./holders.ts";
import { copyLeaseRecords } from "./records.ts";

test.each([
  ["a", "alpha"],
  ["removed", "removed"],
  ["", "all nodes"],
])("an import on the node '%s' is said to be on %s", (nodeId, name) => {
  const state = toSwarmState({
    node: [aNode("a", { description: { hostname: "alpha" } })],
    resource: [aRecord(copyLeaseRecords, "lease", { operation: "import", name: "data", nodeId })],
  });
  const holder = findHolder(state, { operation: "removal", volumes: ["data"] });
  expect(holder?.status).toContain(` on ${name}`);
});
