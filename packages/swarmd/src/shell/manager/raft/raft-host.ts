import type { ReplicaHost } from "../../../core/replica/replica-host.ts";

/** The replica's host, plus the snapshot and error handling that the driver needs. */
export interface RaftHost extends ReplicaHost {
  /** Captures the current state of the store. Returns a function that later encodes it as a StoreSnapshot. */
  takeSnapshot(): () => Uint8Array | Promise<Uint8Array>;
  /** Encodes the current event history, for the same snapshot. */
  saveEvents?(): Uint8Array | undefined;
  /** Reports that the log has failed and the process must exit. Called after leadershipChanged(false). */
  fatal(error: Error): void;
}
