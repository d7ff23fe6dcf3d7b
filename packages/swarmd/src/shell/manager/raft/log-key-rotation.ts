/**
 * Rotates the data encryption key of an open log. The order is crash-safe: the key file records the new key before
 * anything is encrypted with it, and drops the old key only when a restart would read nothing but a snapshot under the
 * new key and the log after it.
 */
import type { LogKeys } from "./keys/log-keys.ts";
import type { Wal } from "./wal/wal.ts";

export interface EncryptedLog {
  readonly wal: Wal;
  readonly keys: LogKeys;
  /** Removes the old key from the key file once nothing needs it. */
  readonly keyRotated: () => Promise<void>;
}

/** Resumes a rotation recorded in the key file. Call after the whole log has been read. */
export async function resumeKeyRotation(raftLog: EncryptedLog): Promise<void> {
  const outcome = raftLog.keys.resume();
  if (outcome === "goes-on") raftLog.wal.beginSegment();
  if (outcome !== "over") return;
  await endKeyRotation(raftLog);
}

/** Encrypts all new data with `key`, which must already be saved as the pending key in the key file. */
export function beginKeyRotation({ keys, wal }: EncryptedLog, key: Uint8Array): void {
  keys.begin(key);
  // Start a new segment, so that data under the old key is deleted along with its segment.
  wal.beginSegment();
}

/** Completes the rotation once a snapshot under the new key covers all data under the old one. */
export async function endKeyRotation({ keyRotated, keys }: EncryptedLog): Promise<void> {
  await keyRotated();
  keys.end();
}
