import { expect, test } from "vitest";
import { RpcError } from "../client/rpc-error.ts";
import { fakeCluster } from "../testing/fake-cluster.ts";
import { runSwarmctl } from "../testing/run-swarmctl.ts";

test.each([
  ["UpdateNode", "node demote --force it"],
  ["UpdateVolume", "volume update it --availability drain"],
  ["UpdateCluster", "cluster update it --task-history-limit 9"],
])("%s is repeated after a conflict, and keeps the other client's change", async (method, line) => {
  const annotations = { name: "it", labels: {} };
  const object = { id: "it", spec: { annotations } };
  const node = { id: "it", spec: { annotations, desiredRole: "MANAGER" as const } };
  const handlers = {
    ...fakeCluster({ nodes: [node], volumes: [object], clusters: [object] }),
    [method]: () => {
      if ("theirs" in annotations.labels) return {};
      annotations.labels = { theirs: "1" };
      throw new RpcError("UNKNOWN", "update out of sequence");
    },
  };
  const { calls, stderr } = await runSwarmctl(line, { handlers });
  expect(stderr).toBe("");
  expect(calls.at(-1)).toMatchObject({
    method,
    request: { spec: { annotations: { labels: { theirs: "1" } } } },
  });
});
