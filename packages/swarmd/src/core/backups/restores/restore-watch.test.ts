import { restoreRecords } from "@swarmkit/spec/backups";
import { expect, test } from "vitest";
import { PlannerWorld } from "../../../testing/planner-world.ts";
import { toTimestamp } from "../../lib/time.ts";
import { findRecord } from "../../records/records.ts";

test.each([-3_600_000, 3_600_000])(
  "a task must run for 10 s even if the time of day has jumped by %i ms",
  (offsetMs) => {
    const world = new PlannerWorld(1);
    const { harness } = world;
    Object.assign(world, { jobMsMax: 0, offsetMs });
    world.enable();
    world.deploy("a", "");
    world.restore("a");
    harness.advance(8000);
    harness.change((tx) => {
      const task = tx.get("task", "a");
      tx.update("task", {
        ...task,
        status: { ...task.status, appliedAt: toTimestamp(harness.now) },
      });
    });
    const phases = [8000, 4000].map((spanMs) => {
      harness.advance(spanMs);
      return findRecord(harness.view, restoreRecords, "a").phase;
    });
    expect(phases).toEqual(["replacing", "done"]);
  },
);
