/**
 * Stores a node's keys in one file that is replaced atomically, so a crash leaves either the old or the new version.
 * All writers share one store, so that concurrent changes do not lose headers.
 */
import { randomBytes } from "node:crypto";
import { assert } from "../../../core/lib/assert.ts";
import type { UnlockKey } from "../../../core/model/unlock-key.ts";
import { SwarmdError } from "../../base/errors.ts";
import { Semaphore } from "../../base/semaphore.ts";
import type { DataKeys } from "./data-keys.ts";
import { dataKeyBytes } from "./encryption.ts";
import { readKeyFile, writeKeyFile } from "./key-file.ts";
import { decodeNodeKeys, encodeNodeKeys, type NodeKeys } from "./node-keys.ts";

/** A node's open key file. Changes are serialized, and are durable once they resolve. */
export class KeyStore {
  readonly #path: string;
  #keys: NodeKeys;
  readonly #changes = new Semaphore(1);

  private constructor(path: string, keys: NodeKeys) {
    this.#path = path;
    this.#keys = keys;
  }

  /**
   * Reads the file, or returns undefined if it does not exist. `unlockKey` is used only if the file is encrypted.
   * Rejects with `node-locked` if the key is required but missing or wrong, or with `key-file-invalid`.
   */
  static async open(
    path: string,
    unlockKey?: Uint8Array | undefined,
  ): Promise<KeyStore | undefined> {
    const keyFile = await readKeyFile(path);
    if (keyFile === undefined) return undefined;
    return new KeyStore(path, decodeNodeKeys(keyFile, unlockKey, path));
  }

  /** Writes a new key file for a new private key, replacing any existing file. */
  static async create(
    path: string,
    privateKeyPem: string,
    unlockKey: UnlockKey = { key: undefined, version: 0 },
  ): Promise<KeyStore> {
    const store = new KeyStore(path, {
      privateKeyPem,
      unlockKey,
      dataKeys: undefined,
      needsRotation: false,
      otherHeaders: {},
    });
    await store.#change((keys) => keys);
    return store;
  }

  /** The unencrypted key in PKCS#8 PEM format. */
  get privateKeyPem(): string {
    return this.#keys.privateKeyPem;
  }

  /** The key that currently encrypts the file. */
  get unlockKey(): UnlockKey {
    return this.#keys.unlockKey;
  }

  /** The Raft log's keys; undefined on a node that has never been a manager. */
  get dataKeys(): DataKeys | undefined {
    return this.#keys.dataKeys;
  }

  /** Whether the data key must be rotated. A rotation may already be in progress for another reason. */
  get needsRotation(): boolean {
    return this.#keys.needsRotation;
  }

  /**
   * Returns the Raft log's keys. If there are none, `create` generates one, which is only correct for a new log because
   * a new key cannot decrypt an existing one. Without `create`, rejects with `key-file-invalid`.
   */
  async loadDataKeys(options: { readonly create: boolean }): Promise<DataKeys> {
    const { dataKeys } = this.#keys;
    if (dataKeys !== undefined) return dataKeys;
    if (!options.create) throw withoutDataKey(this.#path);
    const created: DataKeys = { current: drawKey() };
    await this.#change((keys) => ({ ...keys, dataKeys: created }));
    return created;
  }

  /** Generates the replacement data key. Nothing may be encrypted with it until this resolves. */
  async beginDataKeyRotation(): Promise<Uint8Array> {
    const pending = drawKey();
    await this.#change((keys) => {
      assert(keys.dataKeys !== undefined, "there is no data key to rotate");
      assert(keys.dataKeys.pending === undefined, "a data key rotation is already in progress");
      const { current } = keys.dataKeys;
      return { ...keys, dataKeys: { current, pending }, needsRotation: false };
    });
    return pending;
  }

  /** Discards the previous data key. Call once nothing depends on it. */
  endDataKeyRotation(): Promise<void> {
    return this.#change((keys) => {
      const pending = keys.dataKeys?.pending;
      if (pending === undefined) return keys;
      return { ...keys, dataKeys: { current: pending } };
    });
  }

  /** Re-encrypts the file with another unlock key, or with none. Enabling encryption requires a data key rotation. */
  changeUnlockKey(next: UnlockKey): Promise<void> {
    return this.#change((keys) => {
      const isLocking = keys.unlockKey.key === undefined && next.key !== undefined;
      const needsRotation = keys.needsRotation || (isLocking && keys.dataKeys !== undefined);
      return { ...keys, unlockKey: next, needsRotation };
    });
  }

  /** Replaces only the private key. The matching certificate is installed afterwards. */
  savePrivateKey(privateKeyPem: string): Promise<void> {
    return this.#change((keys) => ({ ...keys, privateKeyPem }));
  }

  /** Discards the data keys of a demoted manager whose log has been deleted. */
  dropDataKeys(): Promise<void> {
    return this.#change((keys) => ({ ...keys, dataKeys: undefined, needsRotation: false }));
  }

  /** Applies changes one at a time, each to the result of the previous one. A failed change has no effect. */
  #change(change: (keys: NodeKeys) => NodeKeys): Promise<void> {
    return this.#changes.run(async () => {
      const next = change(this.#keys);
      await writeKeyFile(this.#path, encodeNodeKeys(next));
      this.#keys = next;
    });
  }
}

function drawKey(): Uint8Array {
  return new Uint8Array(randomBytes(dataKeyBytes));
}

function withoutDataKey(path: string): SwarmdError {
  return new SwarmdError(
    "key-file-invalid",
    `the key file ${path} has no key for the Raft log: it has no raft-dek header; restore it from a backup, ` +
      "or remove the node from the swarm and rejoin it with an empty state directory",
  );
}
