import { expect, test } from "vitest";
import type { StoreEvent } from "../../../packages/swarmd/src/core/store/types.ts";
import { aNode, aTask } from "../../../packages/swarmd/src/testing/builders.ts";
import { NodeCheck } from "./node-check.ts";

const gpu = (value: string) => ({ namedResourceSpec: { kind: "gpu", value } });

const withGpus = (...values: readonly string[]): StoreEvent => ({
  table: "node",
  kind: "create",
  object: aNode({ id: "node-1", description: { resources: { generic: values.map(gpu) } } }),
});

const taking = (id: string, value: string): StoreEvent => ({
  table: "task",
  kind: "create",
  object: aTask({
    id,
    nodeId: "node-1",
    status: { state: "ASSIGNED" },
    spec: {
      resources: {
        reservations: { generic: [{ discreteResourceSpec: { kind: "gpu", value: 1 } }] },
      },
    },
    assignedGenericResources: [gpu(value)],
  }),
});

test("a resource that its node has lost does not count against the remaining ones", () => {
  const check = new NodeCheck();
  check.take([withGpus("red", "green")]);
  check.take([taking("task-1", "green")]);
  check.take([withGpus("red")]);
  check.take([taking("task-2", "red")]);
  expect(() => check.take([taking("task-3", "red")])).toThrow("its tasks have 3");
});
