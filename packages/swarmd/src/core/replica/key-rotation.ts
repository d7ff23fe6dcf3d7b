/**
 * Decides when a replaced data encryption key can be discarded: once a snapshot under the new key covers every log
 * entry written under the old one. Callers handle the files and keys.
 */
import { assert } from "../lib/assert.ts";

/** The positions of the log and the latest snapshot when a rotation started. */
export interface RotationStart {
  /** The highest index ever written under the old key. */
  readonly lastIndex: number;
  /** The index of the latest snapshot, which is under the old key, or 0 if there is none. */
  readonly snapshotIndex: number;
}

/** Tracks one member's key rotation. */
export class KeyRotation {
  /** The snapshot index needed to complete the rotation. Undefined if no rotation is in progress. */
  #neededIndex: number | undefined;

  get isUnderWay(): boolean {
    return this.#neededIndex !== undefined;
  }

  /** Starts a rotation. All later writes use the new key. */
  begin({ lastIndex, snapshotIndex }: RotationStart): void {
    assert(this.#neededIndex === undefined, "a key rotation is already in progress");
    this.#neededIndex = Math.max(lastIndex, snapshotIndex + 1);
  }

  /**
   * Whether to take a snapshot at `appliedIndex`. `snapshotIndex` is the index of the latest snapshot, even if it
   * failed. After a failure, the next regular snapshot completes the rotation.
   */
  isSnapshotNeeded(appliedIndex: number, snapshotIndex: number): boolean {
    const neededIndex = this.#neededIndex;
    if (neededIndex === undefined) return false;
    return appliedIndex >= neededIndex && snapshotIndex < neededIndex;
  }

  /** Whether the snapshot that was just saved makes the old key unnecessary. */
  isEndedBy(index: number, isUnderNewKey: boolean): boolean {
    if (this.#neededIndex === undefined) return false;
    if (isUnderNewKey) return index >= this.#neededIndex;
    // The snapshot was in progress when the rotation started, so another one is needed.
    this.#neededIndex = Math.max(this.#neededIndex, index + 1);
    return false;
  }

  /** Called when the old key has been discarded. */
  end(): void {
    this.#neededIndex = undefined;
  }
}
