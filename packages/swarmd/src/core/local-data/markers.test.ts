import { listVolumeMounts } from "@swarmkit/spec/local-data";
import { blankMarker } from "@swarmkit/spec/records";
import { expect, test } from "vitest";
import { aTask } from "../../testing/builders.ts";
import { toClaimsLabel } from "../model/volume-claims.ts";
import { admitTask, handOver } from "./markers.ts";

const rows = { ...blankMarker, dataId: "rows", generation: 1, state: "current" };
const other = { ...rows, dataId: "other" };
const reported = { presence: "reported" };
const reserved = { presence: "reserved", basedOn: "" };
const refusal = (text) => ({ ok: false, message: expect.stringContaining(text) });
const notScheduled = refusal("is not the copy that the task was scheduled for");

test.each([
  ["its own copy", rows, reported, { value: { dataId: "rows" } }],
  [
    "a remote volume",
    { ...blankMarker, state: "remote" },
    reported,
    { value: { state: "remote" } },
  ],
  ["an emptied volume", blankMarker, reported, refusal("no longer has its data")],
  [
    "a copy that a move has left",
    { ...rows, state: "outdated", successor: "b" },
    reported,
    refusal("is outdated on this node: its current copy was on b"),
  ],
  ["other data", other, reported, notScheduled],
  ["other data instead of a choice", other, { ...reserved, replaces: "old" }, notScheduled],
  ["a new volume that its engine already has", other, reserved, { value: { dataId: "other" } }],
])("the admission of a task to %s", (_, marker, claim, outcome) => {
  const task = aTask({
    annotations: { labels: toClaimsLabel([{ ...rows, name: "data", ...claim }]) },
    spec: { container: { mounts: [{ type: "VOLUME", source: "data", target: "/data" }] } },
  });
  expect(admitTask(marker, task, listVolumeMounts(task)[0], 1)).toMatchObject(outcome);
});

test.each([
  ["the moved copy", rows, { ...rows, state: "outdated", moveId: "move", successor: "b" }],
  ["other data", other, undefined],
  ["a later generation", { ...rows, generation: 2 }, undefined],
])("the handover of %s", (_, marker, expected) => {
  expect(handOver(marker, rows, { moveId: "move", successor: "b" })).toEqual(expected);
});
