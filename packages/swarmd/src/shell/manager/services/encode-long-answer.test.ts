import { getCodec } from "@swarmkit/proto";
import type { Task } from "@swarmkit/proto/types";
import { expect, test } from "vitest";
import { aTask } from "../../../testing/builders.ts";
import { encodeLongAnswer, sliceObjectsMax } from "./encode-long-answer.ts";

function tasks(count: number): readonly Task[] {
  return Array.from({ length: count }, (_, number) => aTask({ id: `task-${number}` }));
}

test("a long list is encoded in slices that yield to the event loop, with the same result", async () => {
  const answer = { tasks: tasks(2 * sliceObjectsMax + 1) };
  let turns = 0;
  const count = (): void => {
    turns += 1;
    immediate = setImmediate(count);
  };
  let immediate = setImmediate(count);
  const bytes = (await encodeLongAnswer("ListTasksResponse", answer)) as Uint8Array;
  clearImmediate(immediate);
  expect(turns).toBeGreaterThanOrEqual(2);
  expect(getCodec("ListTasksResponse").decode(bytes)).toEqual(answer);
});

test("a response with several lists keeps its other fields", async () => {
  const codec = getCodec("GetStackStateResponse");
  const answer = codec.create({
    nodes: [{ id: "short" }],
    services: Array.from({ length: sliceObjectsMax + 1 }, (_, id) => ({ id: String(id) })),
    tasks: tasks(sliceObjectsMax + 1),
    project: { currentRevision: 3 },
  });
  const bytes = (await encodeLongAnswer("GetStackStateResponse", answer)) as Uint8Array;
  expect(codec.decode(bytes)).toEqual(answer);
});

test("other responses use the default encoding", async () => {
  const short = { tasks: tasks(sliceObjectsMax) };
  expect(await encodeLongAnswer("ListTasksResponse", short)).toBe(short);
  const empty = {};
  expect(await encodeLongAnswer("RemoveTaskResponse", empty)).toBe(empty);
});
