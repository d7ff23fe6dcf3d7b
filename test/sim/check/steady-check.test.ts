import { expect, test } from "vitest";
import type { Service, TaskState } from "../../../packages/proto/gen/types.ts";
import type { ReadView } from "../../../packages/swarmd/src/core/store/types.ts";
import { aService, aTask } from "../../../packages/swarmd/src/testing/builders.ts";
import { ControlCaller } from "../../../packages/swarmd/src/testing/control-caller.ts";
import { findStopped } from "./steady-check.ts";

type UpdateState = NonNullable<Service["updateStatus"]>["state"];

/** A service in the middle of an update and one without, each with a task of its name. */
function aView(states: Readonly<Record<string, TaskState>>, update: UpdateState): ReadView {
  const annotations = { name: "web" };
  const web = aService({ id: "web", spec: { annotations }, updateStatus: { state: update } });
  const tasks = Object.entries(states).map(([id, state]) =>
    aTask({ id, serviceId: id, status: { state } }),
  );
  return new ControlCaller()
    .add("service", web)
    .add("task", ...tasks)
    .store.view();
}

function stoppedOf(after: Readonly<Record<string, TaskState>>, update: UpdateState = "UPDATING") {
  const before = aView({ web: "RUNNING", other: "RUNNING", waiting: "PENDING" }, update);
  return findStopped(before, aView(after, update)).map(({ id }) => id);
}

test("a stopped task and a missing task are detected", () => {
  expect(stoppedOf({ web: "RUNNING", other: "RUNNING", waiting: "REJECTED" })).toEqual([]);
  expect(stoppedOf({ web: "SHUTDOWN", other: "RUNNING" })).toEqual(["web"]);
  expect(stoppedOf({ web: "RUNNING" })).toEqual(["other"]);
});

test.each(["COMPLETE", "FAILED"] as const)("a %s task is not reported as stopped", (state) => {
  expect(stoppedOf({ web: "RUNNING", other: state })).toEqual([]);
});

test("an update may continue after another task exits, but may stop no unrelated task", () => {
  expect(stoppedOf({ web: "SHUTDOWN", other: "COMPLETE" })).toEqual([]);
  expect(stoppedOf({ web: "SHUTDOWN", other: "COMPLETE" }, "COMPLETED")).toEqual(["web"]);
  expect(stoppedOf({ web: "COMPLETE", other: "SHUTDOWN" })).toEqual(["other"]);
});

test("a task marked for removal before the change is not reported", () => {
  const aWorld = (state: TaskState): ReadView =>
    new ControlCaller()
      .add("task", aTask({ id: "web", desiredState: "REMOVE", status: { state } }))
      .store.view();
  expect(findStopped(aWorld("RUNNING"), aWorld("SHUTDOWN"))).toEqual([]);
});
