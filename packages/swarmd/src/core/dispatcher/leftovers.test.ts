import type { Leftover } from "@swarmkit/proto/types";
import { expect, test } from "vitest";
import { aCluster, aNode, aTask } from "../../testing/builders.ts";
import { ComponentHarness } from "../../testing/component-harness.ts";
import { refuse } from "../lib/outcome.ts";
import { judgeLeftovers, leftoversMax } from "./leftovers.ts";

const harness = new ComponentHarness([]);
harness.create("cluster", aCluster({ blacklistedCertificates: { removed: {} } }));
const states = { up: "READY", awaited: "UNKNOWN", down: "DOWN" } as const;
for (const [nodeId, state] of Object.entries(states)) {
  harness.create("node", aNode({ id: nodeId, status: { state } }));
  harness.create(
    "task",
    aTask({ id: `${nodeId}-wanted`, nodeId, desiredState: "RUNNING" }),
    aTask({ id: `${nodeId}-replaced`, nodeId, slot: 1, desiredState: "SHUTDOWN" }),
    aTask({ id: `${nodeId}-alone`, nodeId, slot: 2, desiredState: "SHUTDOWN" }),
    aTask({ id: `${nodeId}-global`, nodeId, slot: 0, desiredState: "SHUTDOWN" }),
    aTask({ id: `${nodeId}-removed`, nodeId, desiredState: "REMOVE" }),
  );
}

harness.create(
  "task",
  aTask({ id: "successor", nodeId: "up", slot: 1, desiredState: "RUNNING" }),
  aTask({ id: "homeless", nodeId: "", slot: 2, desiredState: "RUNNING" }),
);

function judge(...tasks: readonly Leftover[]): unknown {
  return judgeLeftovers({ tasks }, harness.view);
}

test("orphaned containers of a removed node must be stopped", () => {
  const value = { endedTaskIds: ["a"], unknownNodeIds: [] };
  expect(judge({ taskId: "a", nodeId: "removed" })).toEqual({ ok: true, value });
});

test.each([
  ["up", []],
  ["awaited", []],
  ["down", ["down-replaced", "down-removed"]],
])(
  "of a node that is %s, replaced tasks that it cannot stop itself must be stopped",
  (nodeId, ended) => {
    const kinds = ["wanted", "replaced", "alone", "global", "removed", "unheard-of"];
    const tasks = kinds.map((kind) => ({ taskId: `${nodeId}-${kind}`, nodeId }));
    const value = { endedTaskIds: ended, unknownNodeIds: [] };
    expect(judge(...tasks)).toEqual({ ok: true, value });
  },
);

test("a task that belongs to a different node is not stopped", () => {
  const value = { endedTaskIds: [], unknownNodeIds: [] };
  expect(judge({ taskId: "up-replaced", nodeId: "down" })).toEqual({ ok: true, value });
});

test("tasks of unknown nodes are kept, and each such node is reported once", () => {
  const tasks = ["a", "b"].map((taskId) => ({ taskId, nodeId: "foreign" }));
  const value = { endedTaskIds: [], unknownNodeIds: ["foreign"] };
  expect(judge(...tasks)).toEqual({ ok: true, value });
});

test("too many tasks are refused", () => {
  const tasks = Array.from({ length: leftoversMax + 1 }, () => ({ taskId: "a", nodeId: "b" }));
  expect(judge(...tasks)).toEqual(
    refuse("invalid-argument", "the request lists 1001 tasks; the limit is 1000"),
  );
});
