import { planCopyRecord } from "@swarmkit/spec/local-data";
import { placeOn } from "@swarmkit/spec/local-data-operations";
import { expect, test } from "vitest";
import { aNode, aService, aTask } from "../../testing/builders.ts";
import { ComponentHarness } from "../../testing/component-harness.ts";
import { claimVolumes } from "./claim-volumes.ts";
import { putCopy } from "./volume-copies.ts";

const task = { container: { mounts: [{ type: "VOLUME", source: "data", target: "/data" }] } };
const replicated = aService({ spec: { task } });

test.each([
  ["a replica", [replicated], false, ["data"]],
  ["a replica whose volume is remote", [replicated], true, []],
  ["a global task", [aService({ spec: { task, global: {} } })], false, []],
  ["a removed service's task", [], false, []],
])("which volumes %s claims", (_, services, isRemote, names) => {
  const harness = new ComponentHarness([]);
  const node = aNode();
  harness.create("node", node);
  harness.create("service", ...services);
  const remote = planCopyRecord([], placeOn(node, "data"), "reported", {
    dataId: "nfs",
    state: "remote",
  });
  if (isRemote) harness.change((tx) => putCopy(tx, remote));
  const { records } = claimVolumes(harness.view, aTask({ spec: task }), node);
  expect(records.map(({ name }) => name)).toEqual(names);
});
