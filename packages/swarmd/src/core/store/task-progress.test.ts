import type { Task } from "@swarmkit/proto/types";
import { expect, test } from "vitest";
import { aTask } from "../../testing/builders.ts";
import { isMereProgress } from "./task-progress.ts";

const old = aTask({ nodeId: "node-1", status: { state: "ASSIGNED" } });

function isProgressTo(parts: Partial<Task>, state: Task["status"]["state"] = "RUNNING"): boolean {
  const object = { ...old, ...parts, status: { ...old.status, state } };
  return isMereProgress({ table: "task", kind: "update", object, old });
}

test("a routine status report counts as progress only", () => {
  expect(isProgressTo({})).toBe(true);
});

test("termination, or a new desired state, node or networks, is more than progress", () => {
  expect(isProgressTo({}, "FAILED")).toBe(false);
  expect(isProgressTo({ desiredState: "SHUTDOWN" })).toBe(false);
  expect(isProgressTo({ nodeId: "node-2" })).toBe(false);
  expect(isProgressTo({ networks: [] })).toBe(false);
});

test("a task that is created, deleted or assigned is more than progress", () => {
  expect(isMereProgress({ table: "task", kind: "create", object: old })).toBe(false);
  expect(isMereProgress({ table: "task", kind: "remove", object: old })).toBe(false);
  const pending = { ...old, nodeId: "", status: { ...old.status, state: "PENDING" } } as const;
  const event = { table: "task", kind: "update", object: old, old: pending } as const;
  expect(isMereProgress(event)).toBe(false);
});
