import { expect, test } from "vitest";
import { aService, aTask } from "../../testing/builders.ts";
import { ComponentHarness } from "../../testing/component-harness.ts";
import { listUnplacedSlots } from "./backup-plan.ts";

test.each([
  ["VOLUME", [2]],
  ["CLUSTER", []],
])("with a mount of the type %s, a backup may omit the waiting replicas %j", (type, slots) => {
  const harness = new ComponentHarness([]);
  const spec = { container: { mounts: [{ type, source: "data", target: "/d" }] } };
  const service = aService({ spec: { task: spec, replicated: { replicas: 2 } } });
  const replica = { serviceId: service.id, spec, desiredState: "RUNNING" };
  harness.create("service", service);
  harness.create(
    "task",
    aTask({ ...replica, id: "a", slot: 1, nodeId: "n", status: { state: "RUNNING" } }),
    aTask({ ...replica, id: "b", slot: 2, nodeId: "", status: { state: "PENDING", err: "full" } }),
  );
  expect(listUnplacedSlots(harness.view, service)).toEqual(slots);
});
