import { getCodec } from "@swarmkit/proto";
import { expect, test } from "vitest";
import { describeTaskEvent } from "./task-event.ts";

test.each([
  ["RUNNING", "REMOVE", "web.30 is stopping on one"],
  ["FAILED", "REMOVE", undefined],
  ["PENDING", "REMOVE", undefined],
  ["RUNNING", "SHUTDOWN", undefined],
] as const)(
  "a %s task with the desired state %s is reported as: %s",
  (state, desiredState, text) => {
    const task = getCodec("Task").create({
      serviceAnnotations: { name: "web" },
      slot: 30,
      nodeId: "one",
      desiredState,
      status: { state, err: "an old problem" },
    });
    const facts = { isByNode: false, nodeNames: new Map(), places: [task] };
    expect(describeTaskEvent(task, facts)?.text).toBe(text);
  },
);
