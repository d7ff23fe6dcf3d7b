/**
 * The data encryption keys of a member's log and snapshots. Normally there is one. During a rotation there are two: new
 * data is encrypted with the new key, existing data may use either, and the old key is discarded once a snapshot covers
 * its data.
 */
import { assert } from "../../../../core/lib/assert.ts";
import type { DataKeys } from "../../../identity/keys/data-keys.ts";
import { seal, type Unsealed, unsealByAny } from "../../../identity/keys/encryption.ts";
import { sealInSlices, unsealInSlices } from "./sliced-encryption.ts";

/** The keys in use. core/replica/key-rotation.ts decides when a rotation is complete. */
export class LogKeys {
  #current: Uint8Array;
  #pending: Uint8Array | undefined;
  /** Whether any data that was read required the old key. */
  #isCurrentNeeded = false;

  constructor({ current, pending }: DataKeys) {
    this.#current = current;
    this.#pending = pending;
  }

  /** The key for all new data. It changes when a rotation starts. */
  get sealingKey(): Uint8Array {
    return this.#pending ?? this.#current;
  }

  /** Whether a rotation is in progress. */
  get isRotating(): boolean {
    return this.#pending !== undefined;
  }

  /** Encrypts an entry. */
  seal(plain: Uint8Array): Uint8Array {
    return seal(plain, this.sealingKey);
  }

  /** Encrypts a snapshot. */
  sealInSlices(plain: Uint8Array): Promise<Uint8Array> {
    return sealInSlices(plain, this.sealingKey);
  }

  /** Decrypts an entry. Throws like `unseal`. */
  unseal(sealed: Uint8Array, what: string): Uint8Array {
    return this.#note(unsealByAny(sealed, this.#candidates(), what));
  }

  /** Decrypts a snapshot. Throws like `unseal`. */
  async unsealInSlices(sealed: Uint8Array, what: string): Promise<Uint8Array> {
    return this.#note(await unsealInSlices(sealed, this.#candidates(), what));
  }

  /** Encrypts all new data with `key`, which must already be the pending key in the key file. */
  begin(key: Uint8Array): void {
    assert(this.#pending === undefined, "a data key rotation is already in progress");
    this.#pending = key;
  }

  /**
   * Returns the state of the rotation recorded in the key file. Call after the whole log has been read. If no data
   * required the old key, the rotation is already complete.
   */
  resume(): "none" | "goes-on" | "over" {
    if (this.#pending === undefined) return "none";
    return this.#isCurrentNeeded ? "goes-on" : "over";
  }

  /** Whether `key` is the new key of the current rotation. */
  isPending(key: Uint8Array): boolean {
    return key === this.#pending;
  }

  /** Discards the old key. */
  end(): void {
    if (this.#pending === undefined) return;
    this.#current = this.#pending;
    this.#pending = undefined;
    this.#isCurrentNeeded = false;
  }

  /** Tries the pending key first, because after a restart during a rotation most of the relevant data uses it. */
  #candidates(): readonly Uint8Array[] {
    return this.#pending === undefined ? [this.#current] : [this.#pending, this.#current];
  }

  #note({ key, plain }: Unsealed): Uint8Array {
    if (this.#pending !== undefined && key === this.#current) this.#isCurrentNeeded = true;
    return plain;
  }
}
