import { mkdtempSync, readdirSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { backupKey, backupRecords } from "@swarmkit/spec/local-data";
import { beforeEach, expect, test } from "vitest";
import { forkLineage } from "../../../core/backups/lineage.ts";
import { SnapshotSchedule } from "../../../core/backups/snapshot-schedule.ts";
import { findRecord } from "../../../core/records/records.ts";
import type { Batch } from "../../../core/store/types.ts";
import { aCluster } from "../../../testing/builders.ts";
import { ManualClock } from "../../../testing/manual-clock.ts";
import { StatefulWorld, toPolicyLabels } from "../../../testing/stateful-world.ts";
import { silentLogger } from "../../base/log.ts";
import { JobRunner } from "../leader/job-runner.ts";
import { createSnapshotSaver } from "./scheduled-snapshots.ts";

const [minute, hour] = [60_000, 3_600_000];

let directory: string;
let clock: ManualClock;
let harness: StatefulWorld["harness"];
let failure: Error | undefined;
let savingMs: number;
let attempt: PromiseWithResolvers<void>;

beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), "backups-"));
  clock = new ManualClock();
  failure = undefined;
  savingMs = 0;
  attempt = Promise.withResolvers();
  ({ harness } = new StatefulWorld(1));
  const labels = toPolicyLabels({ "backup-interval": "1h", "backup-keep": "2" });
  const { id, spec } = aCluster({ spec: { annotations: { name: "default", labels } } });
  harness.patch("cluster", id, { spec });
  return () => rmSync(directory, { recursive: true });
});

function startLeader(nodeId: string) {
  const store = {
    view: () => harness.view,
    batch: (run: (batch: Batch) => void) => {
      harness.batch(run);
      if (harness.inFlightCount > 0) attempt.resolve();
      return true;
    },
  };
  async function* save() {
    clock.advance(savingMs);
    if (failure) throw failure;
    yield { data: Buffer.from("state") };
  }
  const saver = createSnapshotSaver({
    save,
    backupDirectory: directory,
    nodeId,
    log: silentLogger,
  });
  const schedule = new JobRunner({ store, clock }, () => new SnapshotSchedule(), saver);
  schedule.start();
  return schedule;
}

/** Advances the clock to the next attempt, unless one is running. Returns how long that took, and the attempt's record. */
async function awaitAttempt() {
  const waitMs = (clock.nextTimer() ?? clock.now()) - clock.now();
  clock.advance(waitMs);
  await attempt.promise;
  attempt = Promise.withResolvers();
  harness.settle();
  return { waitMs, ...findRecord(harness.view, backupRecords, backupKey) };
}

test("the first backup is saved at once, and the others at the interval", async () => {
  startLeader("m1");
  for (const waitMs of [0, hour, hour])
    expect(await awaitAttempt()).toMatchObject({ waitMs, error: "" });
  expect(readdirSync(directory)).toHaveLength(2);
});

test("a new leader neither repeats nor postpones a backup", async () => {
  const first = startLeader("m1");
  await awaitAttempt();
  first.stop();
  clock.advance(40 * minute);
  startLeader("m2");
  expect(await awaitAttempt()).toMatchObject({ waitMs: 20 * minute, nodeId: "m2" });
});

test("a failure keeps the latest backup and its record, and is retried after a minute", async () => {
  startLeader("m1");
  const { savedAt, path } = await awaitAttempt();
  failure = new Error("the disk is full");
  expect(await awaitAttempt()).toMatchObject({ savedAt, path, error: "the disk is full" });
  expect(readdirSync(directory)).toHaveLength(1);
  failure = undefined;
  expect(await awaitAttempt()).toMatchObject({ waitMs: minute, error: "" });
});

test("a slow backup is not repeated while its record is being committed", async () => {
  savingMs = 2 * minute;
  startLeader("m1");
  await awaitAttempt();
  expect(await awaitAttempt()).toMatchObject({ waitMs: hour - savingMs });
});

test.each([
  [{}, 1],
  [{ "backup-dir": "/shared" }, 0],
])("with %j, a drill saves %i snapshots", (policies, count) => {
  const labels = toPolicyLabels({ "backup-interval": "1h", ...policies });
  const { id, spec } = aCluster({ spec: { annotations: { name: "default", labels } } });
  harness.patch("cluster", id, { spec });
  harness.change((tx) => forkLineage(tx, { isDrill: true }, 0));
  const world = { committed: harness.view, store: harness.view, now: clock.now() };
  expect(new SnapshotSchedule().start(world)).toHaveLength(count);
});
