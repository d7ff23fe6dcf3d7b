import { expect, test } from "vitest";
import { serviceMarkers } from "../../labels.ts";
import { aCopy, aDatabase, aNode } from "../../records/testing/objects.ts";
import { toSwarmState } from "../../swarm-state.ts";
import { slotOfService } from "../volume-mounts.ts";
import { findDataNode } from "./bindings.ts";

function place(given) {
  const service = aDatabase();
  const spec = { ...service.spec, annotations: { name: "db", labels: given.labels ?? {} } };
  const user = { ...service, spec };
  const state = toSwarmState({ service: [user], node: given.nodes, resource: given.copies });
  return findDataNode(state, slotOfService(user, 1));
}

test.each([
  ["has not described itself", [aNode("a", { description: undefined })]],
  ["has been removed", []],
])("a host of unknown name that %s is called by its node ID", (_, nodes) => {
  const copies = [aCopy("a", { hostname: "" })];
  expect(place({ nodes, copies })).toMatchObject({ nodeId: "a", hostname: "a" });
});

test.each([
  ["a replica chooses", {}, { isRequired: false, doubt: undefined }],
  [
    "a one-off command waits",
    { [serviceMarkers.oneOff]: "true" },
    { isRequired: true, doubt: expect.stringContaining("it has different data on a, b") },
  ],
])("between two copies with different data, %s", (_, labels, expected) => {
  const nodes = [aNode("a"), aNode("b")];
  const copies = nodes.map(({ id }) => aCopy(id, { dataId: id }));
  expect(place({ labels, nodes, copies })).toMatchObject(expected);
});
