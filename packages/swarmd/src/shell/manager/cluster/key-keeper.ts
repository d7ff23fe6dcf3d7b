/**
 * Keeps a manager's key file in sync with the cluster object: encrypted with the swarm's unlock key if autolock is
 * enabled, and then with a data key that has never been stored unencrypted. Every manager does this for itself.
 */
import { setImmediate } from "node:timers/promises";
import type { Cluster } from "@swarmkit/proto/types";
import { decideKeyUpdate } from "../../../core/model/unlock-key.ts";
import type { Logger } from "../../base/log.ts";
import type { KeyStore } from "../../identity/keys/key-store.ts";

export interface KeyKeeperOptions {
  readonly keys: KeyStore;
  readonly log: Logger;
  /** Requests a certificate with a new private key, because the old key was stored unencrypted. */
  readonly renewCertificate: () => void;
}

/** If the key file cannot be updated, the error is logged and the update is retried. */
export class KeyKeeper {
  readonly #options: KeyKeeperOptions;
  #rotateDataKey: ((key: Uint8Array) => void) | undefined;
  #work: Promise<void> = Promise.resolve();

  constructor(options: KeyKeeperOptions) {
    this.#options = options;
  }

  /**
   * Call once the log is open. `rotateDataKey` switches the log to a new key. Starts a rotation that was requested
   * before a restart.
   */
  start(rotateDataKey: (key: Uint8Array) => void): void {
    this.#rotateDataKey = rotateDataKey;
    this.#enqueue(() => this.#rotateIfNeeded());
  }

  /** Finishes the work in progress and starts no more. */
  async stop(): Promise<void> {
    this.#rotateDataKey = undefined;
    await this.#work;
  }

  /** Call with every committed or restored cluster object. */
  handleCluster(cluster: Cluster): void {
    this.#enqueue(() => this.#update(cluster));
  }

  /** Resolves when the key file matches the latest cluster object. */
  async settled(): Promise<void> {
    await this.#work;
  }

  /** Call when the log no longer needs the old data key. Rejects if the key file cannot be written. */
  async keyRotated(): Promise<void> {
    await this.#options.keys.endDataKeyRotation();
    this.#enqueue(async () => {
      // The log discards the old key after this method resolves. Only then can another rotation start.
      await setImmediate();
      await this.#rotateIfNeeded();
    });
  }

  async #update(cluster: Cluster): Promise<void> {
    const { keys, log, renewCertificate } = this.#options;
    const update = decideKeyUpdate(keys.unlockKey, cluster);
    if (update.kind === "keep") return;
    if (update.kind === "conflict") {
      const message = "the key file and the swarm have different unlock keys with the same version";
      log.error(message, { version: update.version });
      return;
    }
    const { isLocking, next } = update;
    await keys.changeUnlockKey(next);
    const isLocked = next.key !== undefined;
    log.info("updated this manager's key file to match the swarm's unlock key", {
      isLocked,
      version: next.version,
    });
    if (isLocking) renewCertificate();
    await this.#rotateIfNeeded();
  }

  async #rotateIfNeeded(): Promise<void> {
    const { keys } = this.#options;
    if (this.#rotateDataKey === undefined || !keys.needsRotation) return;
    // A rotation in progress must finish first, and then calls this method again.
    if (keys.dataKeys === undefined || keys.dataKeys.pending !== undefined) return;
    const key = await keys.beginDataKeyRotation();
    this.#rotateDataKey?.(key);
  }

  #enqueue(step: () => Promise<void>): void {
    this.#work = this.#work.then(step).catch((error: Error) => {
      const message = "failed to update this manager's key file; keeping the previous version";
      this.#options.log.error(message, { error: error.message });
    });
  }
}
