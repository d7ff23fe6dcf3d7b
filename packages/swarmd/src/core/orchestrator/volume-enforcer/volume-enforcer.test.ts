import { expect, test } from "vitest";
import { aTask, aVolume } from "../../../testing/builders.ts";
import { ComponentHarness } from "../../../testing/component-harness.ts";
import { VolumeEnforcer } from "./volume-enforcer.ts";

const publishStatus = [{ nodeId: "node-1", state: "PUBLISHED" }] as const;
const users = ["volume-1", "volume-2"].map((id) =>
  aTask({
    id: `task of ${id}`,
    nodeId: "node-1",
    volumes: [{ id, source: id, target: "/data" }],
    status: { state: "RUNNING" },
  }),
);
const ended = aTask({ ...users[0], id: "ended", status: { state: "COMPLETE" } });
const leaving = aTask({ ...users[0], id: "leaving", desiredState: "SHUTDOWN" });

test("tasks that use a volume are rejected when it is drained, and no others", () => {
  const harness = new ComponentHarness([new VolumeEnforcer()]);
  harness.create("task", ...users, ended, leaving);
  harness.create("volume", aVolume({ publishStatus }));
  harness.start();
  const statesOf = () =>
    harness.view.find("task", { by: "all" }).map(({ id, status }) => [id, status.state]);
  const untouched = [
    ["ended", "COMPLETE"],
    ["leaving", "RUNNING"],
    ["task of volume-1", "RUNNING"],
    ["task of volume-2", "RUNNING"],
  ];
  expect(statesOf()).toEqual(untouched);
  const { spec } = harness.get("volume", "volume-1");
  harness.patch("volume", "volume-1", { spec: { ...spec, availability: "PAUSE" } });
  expect(statesOf()).toEqual(untouched);
  harness.patch("volume", "volume-1", { spec: { ...spec, availability: "DRAIN" } });
  expect(statesOf()).toEqual(
    untouched.map(([id, state]) => [id, id === "task of volume-1" ? "REJECTED" : state]),
  );
  expect(harness.get("task", "task of volume-1").status).toMatchObject({
    message: "task rejected by volume enforcer",
    err: "attached to volume which is being drained",
  });
});

test("a new leader rejects the tasks that its predecessor missed", () => {
  const harness = new ComponentHarness([new VolumeEnforcer()]);
  harness.create("task", ...users);
  harness.create("volume", aVolume({ spec: { availability: "DRAIN" }, publishStatus }));
  harness.start();
  expect(harness.get("task", "task of volume-1").status.state).toBe("REJECTED");
});
