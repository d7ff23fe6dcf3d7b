// Random outages, failures and requests, checked against the rules of the schedule.
import {
  currentKey,
  findBackupProblems,
  newBackupStatus,
  newRecovery,
  newVerification,
  recoveryRecords,
  repositoryRecords,
  statusRecords,
  verificationRecords,
} from "@swarmkit/spec/backups";
import { expect, test } from "vitest";
import { ComponentHarness } from "../../testing/component-harness.ts";
import { ControlCaller } from "../../testing/control-caller.ts";
import { createPrng } from "../lib/prng.ts";
import { changeRecord, putRecord } from "../records/records.ts";
import { findStatus, recordOutcome } from "./backup-status.ts";
import {
  beginCheck,
  type CheckJob,
  changeCheck,
  checkBackups,
  damageWarning,
  findCheck,
  finishCheck,
  recheckDamage,
  recordReadFailure,
} from "./check-job.ts";
import { findInterruption } from "./interruptions.ts";
import { putKit } from "./repository.ts";
import { findVerification } from "./verification.ts";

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

test("a request that cannot be served is refused, and leaves the phase as it is", () => {
  const api = new ControlCaller();
  const request = (flags: object) => api.write((tx) => checkBackups(flags, tx)).message;
  expect(request({})).toContain("backups are not enabled");
  api.change((tx) => putKit(tx, { RESTIC_REPOSITORY: "/r" }, 1, "r"));
  expect(request({ cancel: true })).toBe("no check or repair is running");
  expect(request({ repair: true, force: false })).toBeUndefined();
  expect(request({ repair: true, force: true })).toContain("a repair is running");
  api.change((tx) => putRecord(tx, recoveryRecords, currentKey, newRecovery));
  expect(request({})).toContain("the swarm is being recovered");
  expect(findCheck(api.store.view())).toMatchObject({ phase: "repair", isForced: false });
});

test("a requested repair ends when another swarm has taken the repository over", () => {
  const { harness, begin, request } = setUp();
  request({ repair: true });
  harness.change((tx) => changeRecord(tx, repositoryRecords, currentKey, { supersededAt: 1 }));
  expect(begin(1)).toBeUndefined();
  expect(findCheck(harness.view)).toMatchObject({
    phase: "idle",
    error: expect.stringContaining("has taken the repository over"),
  });
});

test("only the third failed check in a row is a problem", () => {
  const { harness, begin, request } = setUp();
  const problems = ["down", "down", "down", ""].map((error) => {
    request({});
    const job = begin(1);
    harness.change((tx) => finishCheck(tx, job, error, 1));
    return findBackupProblems(harness.view, 1);
  });
  expect(problems).toMatchObject([[], [], [{ code: "backup-check-failed", why: "down" }], []]);
});

test.each([
  [{ serviceId: "db", schedule: "@daily" }, 1],
  [{ serviceId: "db", backupId: "manual" }, 1],
  [{ serviceId: "db" }, 0],
  [{ serviceId: "", backupId: "removed" }, 0],
])("a repair asks a service with %o for %i backups", (status, requested) => {
  const { harness, begin, request } = setUp();
  harness.change((tx) => putRecord(tx, statusRecords, "db", { ...newBackupStatus, ...status }));
  request({ repair: true });
  const job = begin(1);
  harness.change((tx) => finishCheck(tx, job, "", 1));
  expect(findStatus(harness.view, "db").requested).toBe(requested);
});

test("damage that is gone loses its warnings, and failed verifications are repeated", () => {
  const { harness, begin } = setUp();
  harness.change((tx) => {
    changeCheck(tx, { phase: "read", damage: "bad blob" });
    putRecord(tx, statusRecords, "db", { ...newBackupStatus, warning: `other; ${damageWarning}` });
    for (const [failures, key] of ["web", "db"].entries())
      putRecord(tx, verificationRecords, key, { ...newVerification, failures, nextAt: hourMs });
  });
  const job = begin(1);
  harness.change((tx) => {
    changeCheck(tx, { damage: "" });
    finishCheck(tx, job, "", 2);
  });
  expect(findStatus(harness.view, "db").warning).toBe("other");
  expect(["web", "db"].map((key) => findVerification(harness.view, key).nextAt)).toEqual([
    hourMs,
    2,
  ]);
});

test.each([
  ["bad blob", { phase: "read", lostIds: [] }],
  ["", { phase: "idle" }],
])("a restored state with the damage %j continues with %o", (damage, check) => {
  const { harness } = setUp();
  harness.change((tx) => changeCheck(tx, { damage, lostIds: damage ? ["b1"] : [] }));
  harness.change(recheckDamage);
  expect(findCheck(harness.view)).toMatchObject({ damage, ...check });
});

test("a failed read does not replace the damage that is known", () => {
  const { harness, begin } = setUp();
  for (const damage of ["bad blob", "bad tree", ""])
    harness.change((tx) => recordReadFailure(tx, "r", damage));
  expect(findCheck(harness.view).damage).toBe("bad blob");
  expect(begin(1)).toBeUndefined();
});
