import { keyOfSlot } from "@swarmkit/spec/data-model";
import { moveRecords, newMove } from "@swarmkit/spec/local-data";
import { expect, test } from "vitest";
import { aNode, aService, aTask } from "../../../testing/builders.ts";
import { ComponentHarness } from "../../../testing/component-harness.ts";
import { putRecord } from "../../records/records.ts";
import { concludeRound } from "./follow-moves.ts";

test.each([
  ["RUNNING", "RUNNING", false],
  ["SHUTDOWN", "RUNNING", false],
  ["SHUTDOWN", "SHUTDOWN", true],
])("after a move whose old task is %s/%s, the round is over: %s", (desiredState, state, isOver) => {
  const harness = new ComponentHarness([]);
  const service = aService();
  const place = { serviceId: service.id, slot: 1, nodeId: "n" };
  harness.create("node", aNode({ id: "n", status: { state: "READY" } }));
  harness.create("service", service);
  harness.create(
    "task",
    aTask({ ...place, id: "old", desiredState, status: { state } }),
    aTask({ ...place, id: "new", desiredState: "RUNNING", status: { state: "RUNNING" } }),
  );
  expect.assertions(1);
  harness.batch((store) => {
    const move = { ...newMove, phase: "done" };
    store.update((tx) => putRecord(tx, moveRecords, keyOfSlot(service, 1), move));
    const round = { slots: "1", since: harness.now, movesCount: 1 };
    expect(concludeRound(store, service, round, harness.now) !== undefined).toBe(isOver);
  });
});
