import type { DeepPartial, Node, Task, VolumeAccessModeSharing } from "@swarmkit/proto/types";
import { describe, expect, test } from "vitest";
import { aNode, aTask, aVolume } from "../../../testing/builders.ts";
import { ComponentHarness } from "../../../testing/component-harness.ts";
import { needsPlaceOf } from "./task-places.ts";

const ports = (publishedPort: number): DeepPartial<Task> => ({
  endpoint: { ports: [{ targetPort: 80, publishedPort, publishMode: "HOST" }] },
});
const mounting = (source: string, readonly = false): DeepPartial<Task> => ({
  spec: { container: { mounts: [{ type: "CLUSTER", source, target: "/data", readonly }] } },
});

interface Situation {
  readonly old?: DeepPartial<Task>;
  readonly next?: DeepPartial<Task>;
  readonly node?: DeepPartial<Node>;
  readonly others?: readonly DeepPartial<Task>[];
  readonly sharing?: VolumeAccessModeSharing;
}

/** Whether the new task needs the place of the old one, which runs on `node-1`. */
function isNeeded({ old, next, node, others = [], sharing = "NONE" }: Situation): boolean {
  const harness = new ComponentHarness([]);
  const resources = { nanoCpus: 4e9, memoryBytes: 100 };
  harness.create("node", aNode({ id: "node-1", description: { resources }, ...node }));
  harness.create("volume", aVolume({ id: "v", spec: { accessMode: { sharing } } }));
  const running = { nodeId: "node-1", status: { state: "RUNNING" } } as const;
  const before = aTask({ id: "old", ...running, ...old });
  const rest = others.map((init, number) => aTask({ id: `other-${number}`, ...running, ...init }));
  harness.create("task", before, ...rest);
  const after = aTask({ id: "new", status: { state: "PENDING" }, ...next });
  return needsPlaceOf(harness.view, after, before);
}

const samePort: Situation = { old: ports(8080), next: ports(8080) };

describe("the old task must stop to make room for the new one", () => {
  test("when they publish the same host port", () => {
    expect(isNeeded(samePort)).toBe(true);
    expect(isNeeded({ old: ports(8080), next: ports(9090) })).toBe(false);
    expect(isNeeded({})).toBe(false);
  });

  test("when the node is at its maximum replicas", () => {
    const next = { spec: { placement: { maxReplicas: 2 } } };
    expect(isNeeded({ next, others: [{}] })).toBe(true);
    expect(isNeeded({ next, others: [{ desiredState: "SHUTDOWN" }] })).toBe(false);
  });

  test("when they cannot share a volume", () => {
    const old = { volumes: [{ id: "v", source: "data", target: "/data" }] };
    const next = mounting("data");
    expect(isNeeded({ old, next })).toBe(true);
    expect(isNeeded({ old, next, sharing: "ONE_WRITER" })).toBe(true);
    expect(isNeeded({ old, next: mounting("data", true), sharing: "ONE_WRITER" })).toBe(false);
    expect(isNeeded({ old, next, sharing: "ALL" })).toBe(false);
    expect(isNeeded({ old, next: mounting("logs") })).toBe(false);
  });

  test("unless the new task could not run on that node anyway", () => {
    const reserving = (memoryBytes: number): DeepPartial<Task> => ({
      spec: { resources: { reservations: { memoryBytes } } },
    });
    expect(isNeeded({ ...samePort, node: { spec: { availability: "PAUSE" } } })).toBe(false);
    expect(isNeeded({ ...samePort, node: { status: { state: "DOWN" } } })).toBe(false);
    const elsewhere = { spec: { placement: { constraints: ["node.id==node-2"] } } };
    expect(isNeeded({ ...samePort, next: { ...ports(8080), ...elsewhere } })).toBe(false);
    const next = { ...ports(8080), ...reserving(60) };
    expect(isNeeded({ old: { ...ports(8080), ...reserving(60) }, next })).toBe(true);
    expect(isNeeded({ ...samePort, next, others: [reserving(60)] })).toBe(false);
  });
});
