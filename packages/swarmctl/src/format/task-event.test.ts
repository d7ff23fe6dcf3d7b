import { getCodec } from "@swarmkit/proto";
import { expect, test } from "vitest";
import { describeTaskEvent } from "./task-event.ts";

test.each([
  ["RUNNING", "web.30 is stopping on one"],
  ["FAILED", undefined],
  ["PENDING", undefined],
] as const)("a %s task that scaling down removes is reported as: %s", (state, text) => {
  const task = getCodec("Task").create({
    serviceAnnotations: { name: "web" },
    slot: 30,
    nodeId: "one",
    desiredState: "REMOVE",
    status: { state, err: "an old problem" },
  });
  const facts = { isByNode: false, nodeNames: new Map(), places: [task] };
  expect(describeTaskEvent(task, facts)?.text).toBe(text);
});
