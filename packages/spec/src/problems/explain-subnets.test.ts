import { getCodec } from "@swarmkit/proto";
import { expect, test } from "vitest";
import { explainUnattached } from "./explain-subnets.ts";

test("a network is not called full while a task's node is still being attached", () => {
  const network = { id: "n", ipam: { configs: [{ subnet: "10.0.1.0/24" }] } };
  const status = { state: "ASSIGNED", timestamp: { seconds: 100 } };
  const task = getCodec("Task").create({ networks: [{ network }], status });
  const node = getCodec("Node").create({});
  expect(explainUnattached(task, node, 101_000)).toEqual([]);
  expect(explainUnattached(task, node, 110_000)).toHaveLength(1);
});
