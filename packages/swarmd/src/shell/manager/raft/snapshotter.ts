import type { SnapshotMessage, SnapshotMetadata } from "@swarmkit/raft";
import type { SnapshotEffect, SnapshotInput } from "../../../core/replica/snapshot-machine.ts";
import type { Logger } from "../../base/log.ts";
import { endKeyRotation } from "./log-key-rotation.ts";
import type { RaftLog } from "./raft-log.ts";

export interface SnapshotterOptions {
  readonly raftLog: RaftLog;
  readonly log: Logger;
  /** Captures the state synchronously and encodes it asynchronously. */
  readonly encodeState: () => Promise<Uint8Array>;
}

/** Creates and removes snapshots as directed by core/replica/snapshot-machine.ts, and reads them for other managers. */
export class Snapshotter {
  readonly #options: SnapshotterOptions;

  constructor(options: SnapshotterOptions) {
    this.#options = options;
  }

  /** Performs an effect and resolves with the core's next input. Rejects on failure. */
  async perform(effect: SnapshotEffect): Promise<SnapshotInput> {
    const { keys, snapshots, wal } = this.#options.raftLog;
    switch (effect.type) {
      case "encode-snapshot":
        return { type: "snapshot-encoded", data: await this.#options.encodeState() };
      case "record-snapshot":
        wal.appendSnapshot(effect.metadata);
        await wal.flush({ sync: true });
        return { type: "snapshot-recorded" };
      case "write-snapshot": {
        const key = await snapshots.save(effect.snapshot);
        return { type: "snapshot-written", isUnderNewKey: keys.isPending(key) };
      }
      case "remove-old-snapshots": {
        const { keepCount, metadata } = effect;
        await wal.removeSegmentsBefore(await snapshots.removeOlderThan(metadata, keepCount));
        return { type: "old-snapshots-removed" };
      }
      case "forget-old-key":
        return {
          type: "old-key-forgotten",
          isForgotten: await this.#forgetOldKey(effect.metadata),
        };
    }
  }

  /**
   * Adds the snapshot data, which is kept only on disk, to a message. The message keeps its own membership, which
   * includes the recipient. Returns undefined if a newer snapshot has replaced it.
   */
  async withData(message: SnapshotMessage): Promise<SnapshotMessage | undefined> {
    const { snapshot } = await this.#options.raftLog.snapshots.load();
    const { metadata } = message.snapshot;
    if (snapshot?.metadata.index !== metadata.index) return undefined;
    return { ...message, snapshot: { metadata, data: snapshot.data } };
  }

  /** The snapshot is already saved, so a failure here is only logged. */
  async #forgetOldKey({ index }: SnapshotMetadata): Promise<boolean> {
    const { log, raftLog } = this.#options;
    try {
      await endKeyRotation(raftLog);
      log.info("rotated the data key of the Raft log", { index });
      return true;
    } catch (error) {
      const message = "failed to remove the old data key of the Raft log; keeping it for now";
      log.error(message, { error: (error as Error).message });
      return false;
    }
  }
}
