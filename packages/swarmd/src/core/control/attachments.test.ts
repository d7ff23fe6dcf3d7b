import { getCodec } from "@swarmkit/proto";
import { expect, test } from "vitest";
import { aNode, aTask, testEpoch } from "../../testing/builders.ts";
import { ComponentHarness } from "../../testing/component-harness.ts";
import { type Outcome, refuse } from "../lib/outcome.ts";
import type { WriteTransaction } from "../store/types.ts";
import {
  attachContainer,
  attachmentsPerNodeMax,
  attachNetwork,
  detachNetwork,
  reportContainerNames,
} from "./attachments.ts";
import { invalidArgument } from "./refusals.ts";

const aNetwork = (id: string, attachable: boolean) =>
  getCodec("Network").create({ id: `${id}-id`, spec: { annotations: { name: id }, attachable } });

function aStore(): ComponentHarness {
  const harness = new ComponentHarness([]);
  harness.create("network", aNetwork("open", true), aNetwork("closed", false));
  harness.create("task", aTask({ id: "of-a-service", nodeId: "node-1" }));
  return harness;
}

function write<T>(harness: ComponentHarness, run: (tx: WriteTransaction) => T): T {
  const results: T[] = [];
  harness.change((tx) => results.push(run(tx)));
  return results[0] as T;
}

function attach(harness: ComponentHarness, target: string, addresses: readonly string[] = []) {
  const request = getCodec("AttachNetworkRequest").create({
    config: { target, addresses },
    containerId: "container",
  });
  const context = { now: testEpoch, ids: () => "attachment", nodeId: "node-1" };
  return write(harness, (tx) => attachNetwork(request, tx, context));
}

test("attaching a container creates a task on its node, and detaching removes it", () => {
  const harness = aStore();
  expect(attach(harness, "open", ["10.0.0.9"])).toEqual({
    ok: true,
    value: { attachmentId: "attachment" },
  });
  expect(harness.get("task", "attachment")).toMatchObject({
    serviceId: "",
    nodeId: "node-1",
    desiredState: "RUNNING",
    status: { state: "NEW", message: "created" },
    spec: {
      attachment: { containerId: "container" },
      networks: [{ target: "open-id", addresses: ["10.0.0.9"] }],
    },
  });
  const detach = (attachmentId: string, nodeId: string): Outcome<unknown> =>
    write(harness, (tx) => detachNetwork({ attachmentId }, tx, nodeId));
  expect([
    detach("attachment", "node-2"),
    detach("", "node-1"),
    detach("of-a-service", "node-1"),
    detach("attachment", "node-1"),
    detach("attachment", "node-1"),
  ]).toEqual([
    refuse("permission-denied", "attachment attachment doesn't belong to this node"),
    invalidArgument,
    refuse("not-found", "attachment of-a-service not found"),
    { ok: true, value: {} },
    refuse("not-found", "attachment attachment not found"),
  ]);
});

test("only attachable networks accept containers", () => {
  const harness = aStore();
  expect([attach(harness, ""), attach(harness, "nosuch"), attach(harness, "closed-id")]).toEqual([
    invalidArgument,
    refuse("not-found", "network nosuch not found"),
    refuse("permission-denied", "network closed-id not manually attachable"),
  ]);
});

test("a node cannot fill the store with attachments", () => {
  const harness = aStore();
  const spec = { container: undefined, attachment: { containerId: "c" } };
  const tasks = Array.from({ length: attachmentsPerNodeMax }, (_, at) =>
    aTask({ id: `attachment-${at}`, serviceId: "", nodeId: "node-1", spec }),
  );
  harness.create("task", ...tasks);
  expect([attach(harness, "open"), attach(harness, "open", ["x".repeat(200)])]).toEqual([
    refuse(
      "resource-exhausted",
      "this node already has 1000 containers attached to swarm networks; remove some of them, or use a service",
    ),
    invalidArgument,
  ]);
});

test("a node names its own container by repeating the request with aliases", () => {
  const harness = aStore();
  attach(harness, "open");
  const name = (nodeId: string, aliases: string[]) => {
    const config = { target: "open", aliases };
    const request = getCodec("AttachNetworkRequest").create({ config, containerId: "container" });
    const context = { now: testEpoch, ids: () => "another", nodeId };
    return write(harness, (tx) => attachNetwork(request, tx, context));
  };
  expect(name("node-1", ["tool"])).toEqual({ ok: true, value: { attachmentId: "attachment" } });
  expect(name("node-2", ["thief"])).toEqual({ ok: true, value: { attachmentId: "another" } });
  expect(name("node-1", Array(65).fill("many"))).toEqual(invalidArgument);
  expect(harness.get("task", "attachment")?.spec.networks[0]?.aliases).toEqual(["tool"]);
});

test("a manager attaches a container to any network, once, and only its node can name it", () => {
  const harness = aStore();
  harness.create("node", aNode({ id: "node-1" }));
  const request = { nodeId: "node-1", containerId: "c", networkId: "closed-id", address: "" };
  for (const id of ["first", "second"]) {
    const context = { now: testEpoch, ids: () => id };
    const attached = write(harness, (tx) => attachContainer(request, tx, context));
    expect(attached).toEqual({ ok: true, value: { taskId: "first" } });
  }
  const report = (taskId: string, nodeId: string, names: readonly string[]): boolean =>
    write(harness, (tx) => reportContainerNames({ taskId, names }, tx, nodeId)).ok;
  expect(report("first", "node-1", ["db"])).toBe(true);
  expect(report("first", "node-2", ["other"])).toBe(false);
  expect(report("of-a-service", "node-1", ["other"])).toBe(false);
  expect(harness.get("task", "first").spec.networks[0]?.aliases).toEqual(["db"]);
  expect(report("first", "node-1", [])).toBe(true);
  expect(harness.get("task", "first").spec.networks[0]?.aliases).toEqual([]);
});
