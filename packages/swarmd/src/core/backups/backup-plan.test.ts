import { reportedLabels } from "@swarmkit/spec/labels";
import { expect, test } from "vitest";
import { aService, aTask } from "../../testing/builders.ts";
import { ComponentHarness } from "../../testing/component-harness.ts";
import { StatefulWorld } from "../../testing/stateful-world.ts";
import { withSidecar } from "../../testing/with-sidecar.ts";
import { listUnplacedSlots, planBackup } from "./backup-plan.ts";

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

test.each([
  [false, {}, "the service has no data that a backup could save"],
  [true, { [reportedLabels.features]: "" }, "node node-1 runs Docker's agent or an older swarmd"],
])("with a volume (%s) and the engine labels %o, %s", (hasVolume, labels, message) => {
  const world = new StatefulWorld(1);
  world.deploy(1, { hasVolume, policies: { "backup-method": "live" } });
  world.describe("node-1", labels);
  const plan = planBackup(world.harness.view, world.harness.get("service", "service-1"));
  expect(plan.message).toContain(message);
});

test("a service whose replicas all wait for a node has no backup, rather than an empty one", () => {
  const world = new StatefulWorld(1);
  const task = { placement: { constraints: ["node.hostname==absent"] } };
  world.deploy(2, { hasVolume: true, policies: { "backup-method": "live" }, task });
  const plan = planBackup(world.harness.view, world.harness.get("service", "service-1"));
  expect(plan.message).toBe("web.1 has no data yet");
});

test.each([
  [["logs"], undefined],
  [["data", "logs"], expect.stringContaining("volume logs was created again")],
])(
  "if a sidecar has %j, its new volume stops a dump only if the main container has none",
  (ofSidecar, message) => {
    const world = new StatefulWorld(1);
    const mounts = ["data", "logs"].map((source) => ({
      type: "VOLUME",
      source,
      target: `/${source}`,
    }));
    world.deploy(1, { policies: { "backup-command": "dump" }, task: { container: { mounts } } });
    const { view } = world.harness;
    const pod = withSidecar(view.get("service", "service-1"), ofSidecar);
    expect(planBackup(view, pod, { "logs/1": "earlier" }).message).toEqual(message);
  },
);
