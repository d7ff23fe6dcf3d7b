// Orchestrator and allocator together: what a new service's tasks cost the log.
import { getCodec } from "@swarmkit/proto";
import type { Task } from "@swarmkit/proto/types";
import { expect, test } from "vitest";
import { aCluster, aNode, aService } from "../../testing/builders.ts";
import { ComponentHarness } from "../../testing/component-harness.ts";
import { countingIds } from "../../testing/orchestration-world.ts";
import { createComponents } from "./components.ts";

/** A swarm of one node, with a network `net` of this subnet. */
function aSwarm(subnet: string): ComponentHarness {
  const randomBytes = (length: number) => new Uint8Array(length).fill(7);
  const harness = new ComponentHarness(
    createComponents({
      ids: countingIds("task-"),
      randomBytes,
      readRoot: () => undefined,
      findCertificateExpiry: () => undefined,
    }),
  );
  const spec = { annotations: { name: "net" }, ipam: { configs: [{ subnet }] } };
  harness.create("cluster", aCluster());
  harness.create("node", aNode());
  harness.create("network", getCodec("Network").create({ id: "net", spec }));
  harness.start();
  return harness;
}

function addService(harness: ComponentHarness, replicas: number, ...targets: readonly string[]) {
  const networks = targets.map((target) => ({ target }));
  harness.create("service", aService({ spec: { replicated: { replicas }, task: { networks } } }));
}

/** Every task as it was created. */
function created({ commits }: ComponentHarness): readonly Task[] {
  return commits
    .flatMap(({ events }) => events)
    .flatMap((event) => (event.table === "task" && event.kind === "create" ? [event.object] : []));
}

test("a task is written twice before it is dispatched", () => {
  const harness = aSwarm("10.1.0.0/24");
  addService(harness, 1);
  const states = harness.commits
    .flatMap(({ events }) => events)
    .flatMap((event) => (event.table === "task" ? [event.object.status.state] : []));
  expect(states).toEqual(["PENDING", "ASSIGNED"]);
});

test("tasks are created with their own addresses and their service's virtual IPs", () => {
  const harness = aSwarm("10.1.0.0/24");
  addService(harness, 2, "net");
  const addresses = created(harness).map(({ endpoint, networks, status }) => [
    status.state,
    networks[0]?.addresses[0],
    endpoint?.virtualIps[0]?.addr,
  ]);
  expect(addresses).toEqual([
    ["PENDING", "10.1.0.3/24", "10.1.0.2/24"],
    ["PENDING", "10.1.0.4/24", "10.1.0.2/24"],
  ]);
});

test("a task without a free address is created as NEW, and reports why it waits", () => {
  const harness = aSwarm("10.1.0.0/29");
  addService(harness, 5, "net");
  const tasks = created(harness);
  // One address is kept for the node.
  const states = [...Array(3).fill("PENDING"), "NEW", "NEW"];
  expect(tasks.map(({ status }) => status.state)).toEqual(states);
  expect(harness.get("task", tasks[4]?.id ?? "").status.err).toContain("address");
});

test("tasks of a service that waits for a network wait with it", () => {
  const harness = aSwarm("10.1.0.0/24");
  addService(harness, 1, "missing");
  expect(harness.view.find("task", { by: "all" })).toMatchObject([{ status: { state: "NEW" } }]);
});
