import type { DeepPartial, Task, TaskState } from "@swarmkit/proto/types";
import { describe, expect, test } from "vitest";
import { aTask, testEpoch } from "../../../testing/builders.ts";
import { type Conduct, withState } from "../../../testing/fake-workers.ts";
import { aStartedWorld, type OrchestrationWorld } from "../../../testing/orchestration-world.ts";
import { toTimestamp } from "../../lib/time.ts";
import { isRecovering, orderByWorth, type Slot, slotNumber } from "./scale-down.ts";

const second = 1_000;

function aSlot(slot: number, nodeId: string, state: TaskState = "RUNNING"): Slot {
  return [aTask({ id: `task-${slot}-${nodeId}`, slot, nodeId, status: { state } })];
}

function order(...slots: readonly Slot[]): readonly number[] {
  return orderByWorth(slots).map(slotNumber);
}

describe("scaling down removes slots", () => {
  test("without a node before other slots that are not running", () => {
    const waiting = aSlot(1, "", "PENDING");
    expect(order(waiting, aSlot(2, "a", "READY"), aSlot(3, "a"))).toEqual([3, 2, 1]);
  });

  test("from the nodes with the most tasks first", () => {
    expect(order(aSlot(1, "a"), aSlot(2, "a"), aSlot(3, "a"), aSlot(4, "b"))).toEqual([1, 4, 2, 3]);
  });

  test("that are not running before running ones, regardless of node balance", () => {
    const slots = [aSlot(1, "a"), aSlot(2, "a"), aSlot(3, "b", "PREPARING")];
    expect(order(...slots)).toEqual([1, 2, 3]);
  });

  test("of one node in descending order", () => {
    const slots = [aSlot(1, "a", "STARTING"), aSlot(2, "a"), aSlot(3, "a")];
    expect(order(...slots)).toEqual([2, 3, 1]);
  });

  test("by the node of the running task when a slot has two tasks", () => {
    const double = [...aSlot(1, "a", "READY"), ...aSlot(1, "b")];
    expect(order(double, aSlot(2, "b"), aSlot(3, "a"))).toEqual([1, 3, 2]);
    const unplaced = [...aSlot(1, "a"), ...aSlot(1, "", "PENDING")];
    expect(order(aSlot(2, "b", "READY"), unplaced)).toEqual([1, 2]);
  });
});

describe("a slot is recovering", () => {
  const at = (ageMs: number, state: TaskState, init: DeepPartial<Task> = {}): Task => {
    const time = toTimestamp(testEpoch - ageMs);
    const id = `${state}-${ageMs}`;
    return aTask({ id, meta: { createdAt: time }, status: { state, appliedAt: time }, ...init });
  };

  test("when its task has run only briefly since the previous one exited", () => {
    for (const state of ["FAILED", "REJECTED", "COMPLETE"] as const) {
      const ended = at(60 * second, state);
      expect(isRecovering([ended, at(29 * second, "RUNNING")], testEpoch)).toBe(true);
      expect(isRecovering([ended, at(30 * second, "RUNNING")], testEpoch)).toBe(false);
    }
  });

  test("unless the previous task was shut down, or there was none", () => {
    const young = at(second, "RUNNING");
    expect(isRecovering([at(9 * second, "SHUTDOWN"), young], testEpoch)).toBe(false);
    expect(
      isRecovering([at(99 * second, "FAILED"), at(9 * second, "SHUTDOWN"), young], testEpoch),
    ).toBe(false);
    expect(isRecovering([young], testEpoch)).toBe(false);
  });

  test("and is removed before running slots, but after slots that are not running", () => {
    const slots = [aSlot(1, "a"), aSlot(2, "b"), aSlot(3, "b"), aSlot(4, "c", "READY")];
    const ordered = orderByWorth(slots, (slot) => slotNumber(slot) === 1);
    expect(ordered.map(slotNumber)).toEqual([2, 3, 1, 4]);
  });
});

describe("a service whose tasks fail on one of two nodes", () => {
  function aWorld(): OrchestrationWorld {
    const conductOf = ({ nodeId }: Task): Conduct => (nodeId === "node-1" ? "fails" : "runs");
    return aStartedWorld(4, { nodes: 2, conductOf });
  }
  const places = (world: OrchestrationWorld): readonly string[] =>
    world.wanted().map(({ nodeId, status }) => `${nodeId} ${status.state}`);

  test("keeps the healthy tasks when it is scaled down", () => {
    const world = aWorld();
    world.harness.advance(second);
    world.scale(2);
    expect(places(world)).toEqual(["node-2 RUNNING", "node-2 RUNNING"]);
  });

  test("keeps the healthy tasks even while the failing ones are briefly running", () => {
    const world = aWorld();
    world.harness.advance(9 * second);
    world.workers.conductOf = () => "never-starts";
    world.harness.change((transaction) => {
      for (const task of world.wanted().filter(({ nodeId }) => nodeId === "node-1")) {
        transaction.update("task", withState(task, "RUNNING", world.harness.now));
      }
    });
    world.harness.advance(2 * second);
    world.scale(2);
    expect(places(world)).toEqual(["node-2 RUNNING", "node-2 RUNNING"]);
  });
});
