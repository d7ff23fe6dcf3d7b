import { wireTexts } from "@swarmkit/spec/text";
import { expect, test } from "vitest";
import { aNode, aService, aTask } from "../../testing/builders.ts";
import { ControlCaller } from "../../testing/control-caller.ts";
import { listTasksInOrder, pageMax } from "./task-lists.ts";

const old = { meta: { createdAt: { seconds: 1 } } };
const { store } = new ControlCaller()
  .add(
    "service",
    aService({ id: "1", spec: { annotations: { name: "web" }, replicated: { replicas: 3 } } }),
    aService({ id: "2", spec: { annotations: { name: "db" }, global: {} } }),
    aService({ id: "3", spec: { annotations: { name: "idle" }, replicated: { replicas: 0 } } }),
  )
  .add("node", aNode({ id: "up" }), aNode({ id: "down", status: { state: "DOWN" } }))
  .add(
    "task",
    aTask({ id: "a", serviceId: "1", slot: 2, nodeId: "up", status: { state: "RUNNING" } }),
    aTask({ id: "b", serviceId: "1", slot: 1, nodeId: "down", status: { state: "RUNNING" } }),
    aTask({ id: "c", serviceId: "1", slot: 1, desiredState: "SHUTDOWN", ...old }),
    aTask({ id: "d", serviceId: "2", nodeId: "up", status: { state: "RUNNING" } }),
    aTask({ id: "e", serviceId: "gone", nodeId: "up", status: { state: "RUNNING" } }),
  );

function listIds(isAll: boolean): string {
  const pages = [...listTasksInOrder(store.view(), isAll)];
  return pages.map((page) => page.map(({ id }) => id).join("")).join(" ");
}

test("tasks are sorted by service name and slot, newest first within a slot", () => {
  expect([listIds(true), listIds(false)]).toEqual(["debca", "deba"]);
});

test("a task that refuses to stop is listed after its service's removal", () => {
  const status = { state: "RUNNING", err: wireTexts.keysUnsaved.format("no space") } as const;
  const task = aTask({ id: "held", serviceId: "gone", desiredState: "REMOVE", status });
  const view = new ControlCaller().add("task", task).store.view();
  expect([...listTasksInOrder(view, false)].flat()).toMatchObject([{ id: "held" }]);
});

test("a long list is paginated", () => {
  const tasks = Array.from({ length: pageMax + 1 }, (_, slot) =>
    aTask({ id: `t${slot}`, serviceId: "1", slot }),
  );
  const view = new ControlCaller().add("task", ...tasks).store.view();
  expect([...listTasksInOrder(view, true)].map(({ length }) => length)).toEqual([pageMax, 1]);
});
