import { expect, test } from "vitest";
import type { Task } from "../../../packages/proto/gen/types.ts";
import type { Commit, ReadView } from "../../../packages/swarmd/src/core/store/types.ts";
import { StopCheck } from "./stop-check.ts";

type State = Task["desiredState"];

function makeTask(id: string, slot: number, desiredState: State, state: State): Task {
  const serviceAnnotations = { name: "witness-web" };
  return { id, nodeId: id, slot, desiredState, status: { state }, serviceAnnotations } as Task;
}

function update(old: Task, desiredState: State): Commit["events"][number] {
  return { table: "task", kind: "update", old, object: { ...old, desiredState } };
}

test.each([
  ["is withdrawn before its start is known", "PREPARING", 1, "RUNNING", true],
  ["must stay once its start is known", "RUNNING", 1, "RUNNING", false],
  ["must stay if another slot is reinstated", "PREPARING", 2, "RUNNING", false],
  ["must stay if nothing is reinstated", "PREPARING", 1, "SHUTDOWN", false],
] as const)("a replacement %s", (_, state, slot, desiredState, expected) => {
  const replacement = makeTask("new", 1, "RUNNING", state);
  const lost = makeTask("old", slot, "SHUTDOWN", "RUNNING");
  const events: Commit["events"] = [update(replacement, "REMOVE"), update(lost, desiredState)];
  const view: Pick<ReadView, "get"> = { get: () => undefined };
  const check = new StopCheck();
  check.take({ events } as Commit, view as ReadView);
  expect(check.isWithdrawn(replacement)).toBe(expected);
});
