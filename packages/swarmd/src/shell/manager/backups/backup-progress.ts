// Publishes how far a backup is, for the user who is waiting for it.

import { statusRecords } from "@swarmkit/spec/backups";
import { findStatus } from "../../../core/backups/backup-status.ts";
import type { SaveJob } from "../../../core/backups/save-job.ts";
import { succeed } from "../../../core/lib/outcome.ts";
import type { Millis } from "../../../core/lib/time.ts";
import { changeRecord } from "../../../core/records/records.ts";
import { pause } from "../../base/pause.ts";
import type { JobContext } from "./job-context.ts";

const intervalMs: Millis = 1000;

export class BackupProgress {
  readBytes = 0;
  readSource = "";

  /** Writes the progress until `over` aborts. Nobody waits for a scheduled backup, so that costs no Raft entries. */
  async publish(
    { clock, signal, store }: Pick<JobContext, "clock" | "signal" | "store">,
    { key }: Pick<SaveJob, "key">,
    over: AbortSignal,
  ): Promise<void> {
    const either = AbortSignal.any([signal, over]);
    for (;;) {
      await pause(clock, intervalMs, either);
      if (either.aborted) return;
      const { readBytes, readSource } = this;
      const old = findStatus(store.view(), key);
      const isSame = old.readBytes === readBytes && old.readSource === readSource;
      if (isSame || old.requested <= old.served) continue;
      // A write that fails is repeated in the next round.
      await store
        .write((tx) =>
          succeed(
            either.aborted || changeRecord(tx, statusRecords, key, { readBytes, readSource }),
          ),
        )
        .catch(() => undefined);
    }
  }
}
