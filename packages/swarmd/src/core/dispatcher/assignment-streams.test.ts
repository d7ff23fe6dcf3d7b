import { expect, test } from "vitest";
import { aNode, aTask, testEpoch } from "../../testing/builders.ts";
import { ComponentHarness } from "../../testing/component-harness.ts";
import { AssignmentStreams } from "./assignment-streams.ts";
import { assignmentLeadMsMax, assignmentMessageMs, engineSettleMs } from "./limits.ts";

/** Has each of so many nodes get a task at once, and gives what is sent, and how many ms later. */
function tellAll(nodeCount: number): readonly (readonly [atMs: number, messages: number])[] {
  const harness = new ComponentHarness([]);
  const streams = new AssignmentStreams();
  const longAgo = testEpoch - 1000;
  for (let number = 1; number <= nodeCount; number += 1) {
    const nodeId = `node-${number}`;
    streams.open({ nodeId, streamId: number, sessionId: "" }, harness.view, longAgo);
    const task = aTask({ id: `task-${number}`, nodeId, status: { state: "ASSIGNED" } });
    harness.create("task", task);
    streams.note({ table: "task", kind: "create", object: task });
  }
  const sent: [number, number][] = [];
  for (let now = testEpoch; ; now = Math.max(now, streams.nextDeadline() ?? Infinity)) {
    if (now === Infinity) return sent;
    sent.push([now - testEpoch, streams.flush(harness.view, now).length]);
  }
}

test("assignment messages to many nodes are paced until the manager has caught up", () => {
  const leadMax = assignmentLeadMsMax / assignmentMessageMs;
  expect(tellAll(leadMax)).toEqual([[0, leadMax]]);
  expect(tellAll(2 * leadMax)).toEqual([
    [0, leadMax],
    [assignmentLeadMsMax / 2, leadMax / 2],
    [assignmentLeadMsMax, leadMax / 2],
  ]);
});

test("a Docker engine gets its node's network attachment before a standalone container may join", () => {
  const harness = new ComponentHarness([]);
  const streams = new AssignmentStreams();
  const engine = { plugins: [{ type: "Network", name: "overlay" }] };
  harness.create("node", aNode({ id: "d1", description: { engine } }));
  harness.create("node", aNode({ id: "n1" }));
  for (const [streamId, nodeId] of ["d1", "n1"].entries()) {
    streams.open({ nodeId, streamId, sessionId: "" }, harness.view, testEpoch - 1000);
    const object = aTask({
      id: `t-${nodeId}`,
      nodeId,
      status: { state: "ASSIGNED" },
      spec: { attachment: { containerId: "c" } },
    });
    const event = { table: "task", kind: "create", object } as const;
    harness.create("task", object);
    streams.observe({ index: 1, events: [event] }, harness.view, testEpoch);
    streams.note(event);
  }
  const told = (now: number): readonly unknown[] =>
    streams.flush(harness.view, now).map((effect) => "streamId" in effect && effect.streamId);
  expect(told(testEpoch)).toEqual([1]);
  expect(told(testEpoch + engineSettleMs)).toEqual([0]);
});
