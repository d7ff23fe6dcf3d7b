import { newMove } from "@swarmkit/spec/local-data";
import { expect, test } from "vitest";
import { aNode, aTask } from "../../testing/builders.ts";
import { ComponentHarness } from "../../testing/component-harness.ts";
import { planCopy } from "./copy-jobs.ts";

test.each([
  ["data", "data", "data"],
  ["data-{{.Node.Hostname}}", "data-a", "data-b"],
  ["data-{{.Unknown}}", "data-{{.Unknown}}", "data-{{.Unknown}}"],
])("a move copies the volume %s from %s to %s", (source, from, to) => {
  const harness = new ComponentHarness([]);
  const mounts = [{ type: "VOLUME", source, target: "/data" }];
  harness.create("node", aNode({ id: "a" }), aNode({ id: "b" }));
  harness.create(
    "task",
    aTask({ spec: { container: { mounts } } }),
    aTask({ id: "other", slot: 2 }),
  );
  const move = { ...newMove, sourceId: "a", taskId: "task-1", companionTaskIds: ["other"] };
  const plan = (targetId) => planCopy(harness.view, { ...move, targetId, volumes: [source] });
  expect(plan("b")).toMatchObject({ source: { volumes: [from] }, target: { volumes: [to] } });
  expect(plan("removed")).toBeUndefined();
});
