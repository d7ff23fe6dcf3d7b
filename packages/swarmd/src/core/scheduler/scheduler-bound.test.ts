// A waiting task can belong on one node for reasons that the scheduler learns only after it has seen the task.
import type { DeepPartial, Task } from "@swarmkit/proto/types";
import { toSpecKey } from "@swarmkit/spec/data-model";
import { unmountedKey, unmountedRecords } from "@swarmkit/spec/local-data-operations";
import { affinityPolicy } from "@swarmkit/spec/placement";
import { copyKey, copyRecords } from "@swarmkit/spec/records";
import { beforeEach, describe, expect, test } from "vitest";
import { aNode, aService, aTask } from "../../testing/builders.ts";
import { ComponentHarness } from "../../testing/component-harness.ts";
import { putRecord } from "../records/records.ts";
import { Scheduler } from "./scheduler.ts";

let harness: ComponentHarness;

beforeEach(() => {
  harness = new ComponentHarness([new Scheduler()]);
  harness.create("service", aService({ spec: { annotations: { name: "db" } } }));
});

function createTask(
  id: string,
  state: Task["status"]["state"],
  init: DeepPartial<Task> = {},
): void {
  harness.create("task", aTask({ id, specVersion: { index: 0 }, status: { state }, ...init }));
}

/** Slot 1 has failed on node-1, to which a task of another service has followed it. */
function createFollower(): void {
  const annotations = { name: "web", labels: { [affinityPolicy.label]: "service==db" } };
  harness.create("service", aService({ id: "web", spec: { annotations } }));
  createTask("db-1-old", "FAILED", { nodeId: "node-1", desiredState: "SHUTDOWN" });
  createTask("web-1", "RUNNING", { nodeId: "node-1", serviceId: "web" });
}

test("a new leader keeps a replacement with a follower whose ID sorts after its own", () => {
  harness.create("node", aNode({ id: "node-1" }), aNode({ id: "node-2" }));
  createFollower();
  createTask("db-1", "PENDING");
  harness.start();
  expect(harness.get("task", "db-1").nodeId).toBe("node-1");
});

describe("when a later volume turns up while its slot waits for any node", () => {
  beforeEach(() => {
    harness.create("node", aNode({ id: "node-1", spec: { availability: "PAUSE" } }));
  });

  function reportLaterVolume(slot: number): void {
    const copy = { name: "data", nodeId: "node-1", hostname: "one" };
    const staleSpec = toSpecKey(harness.get("service", "service-1"));
    const later = { name: "data", service: "db", slot, staleSpec };
    harness.change((transaction) => {
      putRecord(transaction, copyRecords, copyKey(copy), copy);
      putRecord(transaction, unmountedRecords, unmountedKey("data", "db"), later);
    });
  }

  function addFreeNode(): void {
    harness.create("node", aNode({ id: "node-2" }));
    harness.advance(100);
  }

  test("the task does not start without the volume", () => {
    harness.start();
    createTask("db-1", "PENDING");
    reportLaterVolume(1);
    addFreeNode();
    expect(harness.get("task", "db-1").nodeId).toBe("");
  });

  test("the task reports the new reason, although nothing else is committed", () => {
    harness.start();
    createTask("db-1", "PENDING");
    reportLaterVolume(1);
    addFreeNode();
    expect(harness.get("task", "db-1").status.err).toContain("it is on one");
  });

  test("the task also waits if the first task of its group was already bound", () => {
    createFollower();
    harness.start();
    createTask("db-1", "PENDING");
    createTask("db-2", "PENDING", { slot: 2 });
    reportLaterVolume(2);
    addFreeNode();
    expect(["db-1", "db-2"].map((id) => harness.get("task", id).nodeId)).toEqual(["node-2", ""]);
  });
});
