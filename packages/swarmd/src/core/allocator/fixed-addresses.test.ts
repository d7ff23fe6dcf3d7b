import { getCodec } from "@swarmkit/proto";
import { reportedLabels } from "@swarmkit/spec/labels";
import { replaceAfterPolicy } from "@swarmkit/spec/policies";
import { expect, test } from "vitest";
import { aNode, aService, aTask } from "../../testing/builders.ts";
import { ComponentHarness } from "../../testing/component-harness.ts";
import { orphanTasks } from "../dispatcher/node-writes.ts";
import { planUpdate, stopsFirst } from "../orchestrator/update/update-plan.ts";
import { discardTask } from "../orchestrator/writes.ts";
import { Allocator } from "./allocator.ts";

const spec = {
  annotations: { name: "lan" },
  driverConfig: { name: "macvlan" },
  ipam: { configs: [{ subnet: "10.1.0.0/29" }] },
};
const lan = getCodec("Network").create({ id: "lan", spec });
const onLan = (id: string, ...addresses: string[]) =>
  aTask({
    id,
    serviceId: id,
    status: { state: "NEW" },
    spec: { networks: [{ target: "lan", addresses }] },
  });

function started(): ComponentHarness {
  const harness = new ComponentHarness([new Allocator()]);
  harness.start();
  return harness;
}

test.each(["before", "after"])(
  "no task gets an address of a node that joins %s the network",
  (when) => {
    const labels = {
      [reportedLabels.advertiseAddress]: "10.1.0.3",
      [reportedLabels.dataPathAddress]: "10.1.0.4",
      [reportedLabels.hostAddresses]: "10.1.0.1,10.1.0.5",
    };
    const harness = started();
    if (when === "after") harness.create("network", lan);
    harness.create(
      "node",
      aNode({ id: "b", status: { addr: "10.1.0.2" }, description: { engine: { labels } } }),
    );
    if (when === "before") harness.create("network", lan);
    harness.create("task", onLan("any"), onLan("fixed", "10.1.0.5"));
    const addresses = () =>
      ["any", "fixed"].map((id) => harness.get("task", id).networks[0]?.addresses[0]);
    expect(addresses()).toEqual(["10.1.0.6/29", undefined]);
    harness.remove("node", "b");
    expect(addresses()).toEqual(["10.1.0.6/29", "10.1.0.5/29"]);
  },
);

test("a removed service that is never replaced holds its address until its lost node is removed", () => {
  const harness = started();
  const old = onLan("old", "10.1.0.5");
  harness.create("network", lan);
  harness.create("node", aNode({ id: "b", status: { state: "DOWN" } }));
  harness.create("task", old);
  harness.patch("task", "old", {
    nodeId: "b",
    desiredState: "REMOVE",
    status: { ...old.status, state: "RUNNING" },
    serviceAnnotations: {
      ...old.serviceAnnotations,
      labels: { [replaceAfterPolicy.label]: "never" },
    },
  });
  harness.change((transaction) => void discardTask(transaction, "old"));
  harness.batch((store) => orphanTasks("b", { leaderId: "a", now: harness.now }, store));
  harness.create("task", onLan("new", "10.1.0.5"));
  expect(harness.get("task", "new").status.err).toMatch(/is held for .* node rm --force b/);
  harness.remove("node", "b");
  expect(harness.get("task", "new").status.state).toBe("PENDING");
});

test("an update stops first even if the swarm does not assign the fixed address", () => {
  const harness = started();
  const plugin = { annotations: { name: "lan" }, driverConfig: { name: "wire" }, network: "here" };
  harness.create("network", getCodec("Network").create({ id: "lan", spec: plugin }));
  const service = aService({
    spec: { task: onLan("a", "10.1.0.5").spec, update: { order: "START_FIRST" } },
  });
  expect(stopsFirst(harness.view, service, planUpdate(harness.view, service))).toBe(true);
});
