import { statusRecords } from "@swarmkit/spec/backups";
import { expect, test } from "vitest";
import { enableBackups, findStatus } from "../../../core/backups/backup-status.ts";
import { succeed } from "../../../core/lib/outcome.ts";
import { changeRecord } from "../../../core/records/records.ts";
import { ControlCaller } from "../../../testing/control-caller.ts";
import { ManualClock } from "../../../testing/manual-clock.ts";
import { BackupProgress } from "./backup-progress.ts";

test("progress is written only while it changes, a user waits, and the backup runs", async () => {
  const [api, clock, over] = [new ControlCaller(), new ManualClock(), new AbortController()];
  const key = "@swarm";
  const change = (parts) => api.write((tx) => succeed(changeRecord(tx, statusRecords, key, parts)));
  api.write((tx) => enableBackups(tx, {}, 0));
  change({ requested: 1, served: 1 });
  const written: number[] = [];
  const write = async (run) => {
    const outcome = api.write(run);
    written.push(findStatus(api.store.view(), key).readBytes);
    return outcome;
  };
  const store = { view: () => api.store.view(), write };
  const progress = new BackupProgress();
  const { signal } = new AbortController();
  const publishing = progress.publish({ clock, signal, store }, { key }, over.signal);
  const read = async (bytes: number): Promise<void> => {
    progress.readBytes = bytes;
    clock.advance(1000);
    await new Promise(setImmediate);
  };
  await read(10);
  change({ requested: 2 });
  for (const bytes of [20, 20, 30]) await read(bytes);
  over.abort();
  await read(40);
  await publishing;
  expect(written).toEqual([20, 30]);
});
