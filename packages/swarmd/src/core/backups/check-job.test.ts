// Random outages, failures and requests, checked against the rules of the schedule.
import { expect, test } from "vitest";
import { ComponentHarness } from "../../testing/component-harness.ts";
import { createPrng } from "../lib/prng.ts";
import { findStatus, recordOutcome } from "./backup-status.ts";
import {
  beginCheck,
  type CheckJob,
  checkBackups,
  findCheck,
  finishCheck,
  recordReadFailure,
} from "./check-job.ts";
import { findInterruption } from "./interruptions.ts";
import { putKit } from "./repository.ts";

const hourMs = 3_600_000;

function setUp() {
  const harness = new ComponentHarness([]);
  harness.change((tx) => putKit(tx, { RESTIC_REPOSITORY: "/r" }, 1, "r"));
  const begin = (now: number) => {
    let job: CheckJob | undefined;
    harness.batch((store) => {
      job = beginCheck(store, now);
    });
    harness.settle();
    return job;
  };
  const request = (flags: object) =>
    harness.change((tx) => checkBackups({ force: false, ...flags }, tx));
  return { harness, begin, request };
}

test.each([1, 2, 3])(
  "a check begins within a day, whatever the clock and the results (seed %d)",
  (seed) => {
    const { harness, begin } = setUp();
    const random = createPrng(seed);
    let now = 10_000 * hourMs;
    let idleHours = 0;
    for (let step = 0; step < 1000; step++) {
      now += hourMs;
      if (random() < 0.01) {
        now += Math.round((random() - 0.5) * 500) * hourMs;
        idleHours = 0;
      }
      const job = begin(now);
      idleHours = job ? 0 : idleHours + 1;
      expect(idleHours).toBeLessThanOrEqual(24);
      if (job === undefined) continue;
      harness.change((tx) => finishCheck(tx, job, random() < 0.3 ? "down" : "", now));
      expect(begin(now), "backups get their turn").toBeUndefined();
      expect(findCheck(harness.view)).toMatchObject({ damage: "", part: 1 });
    }
  },
);

test("a repair replaces a check, and is confirmed after unforced backups", () => {
  const { harness, begin, request } = setUp();
  request({});
  const check = begin(1);
  request({ repair: true });
  expect(findInterruption(harness.view, check, 0)?.isPostponed).toBe(true);
  harness.change((tx) => finishCheck(tx, check, "", 1));
  const repair = begin(1);
  request({ readData: true });
  harness.change((tx) => finishCheck(tx, repair, "", 1));
  expect(begin(1)).toBeUndefined();
  expect(findStatus(harness.view, "@swarm")).toMatchObject({ requested: 1, isForced: false });
  harness.change((tx) => recordOutcome(tx, { key: "@swarm", ticket: 1 }, { error: "no" }, 1));
  expect(begin(1)?.check.phase).toBe("confirm");
  request({ cancel: true });
  expect(begin(1)).toBeUndefined();
});

test("a failed read starts a check, and proven damage outlasts it", () => {
  const { harness, begin } = setUp();
  harness.change((tx) => recordReadFailure(tx, "r", ""));
  const job = begin(1);
  expect(job?.check.damage).toBe("");
  harness.change((tx) => recordReadFailure(tx, "r", "bad blob"));
  harness.change((tx) => finishCheck(tx, job, "", 1));
  expect(findCheck(harness.view).damage).toBe("bad blob");
});
