// Saves the snapshots that the leader's schedule asks for.
import type { SnapshotChunk } from "@swarmkit/proto/types";
import type { SnapshotJob, SnapshotResult } from "../../../core/backups/snapshot-schedule.ts";
import type { Logger } from "../../base/log.ts";
import { messageOf } from "../../base/message-of.ts";
import { Semaphore } from "../../base/semaphore.ts";
import type { PerformJob } from "../leader/job-runner.ts";
import { pruneSnapshots, saveSnapshot } from "./snapshot-files.ts";

export interface SnapshotSaverOptions {
  readonly save: () => AsyncIterable<SnapshotChunk>;
  readonly backupDirectory: string;
  readonly nodeId: string;
  readonly log: Logger;
}

export function createSnapshotSaver(
  options: SnapshotSaverOptions,
): PerformJob<SnapshotJob, SnapshotResult> {
  const { backupDirectory, log, nodeId, save } = options;
  // A snapshot from an earlier term may still be running, and pruning deletes unfinished files. Each term adds one waiter.
  const lock = new Semaphore(1);
  return ({ clusterId, directory, keptCount, savedAt }, signal) =>
    lock.run(async () => {
      const place = { directory: directory || backupDirectory, clusterId };
      try {
        signal.throwIfAborted();
        const path = await saveSnapshot(place, save(), savedAt);
        await pruneSnapshots(place, keptCount, path);
        log.info("saved a scheduled backup", { path });
        return { nodeId, path };
      } catch (cause) {
        const error = messageOf(cause);
        log.warn("cannot save a scheduled backup", { directory: place.directory, error });
        return { error };
      }
    });
}
