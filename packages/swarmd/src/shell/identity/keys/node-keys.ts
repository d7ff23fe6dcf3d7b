/**
 * Encodes and decodes the keys in a node's key file. If there is an unlock key, it encrypts everything: the private key
 * as encrypted PKCS#8, and the data keys as secretboxes.
 */
import type { UnlockKey } from "../../../core/model/unlock-key.ts";
import { SwarmdError } from "../../base/errors.ts";
import { WireError } from "../../base/wire.ts";
import type { DataKeys } from "./data-keys.ts";
import { dataKeyBytes, isSealed, seal, unseal, wrapClear } from "./encryption.ts";
import { type KeyFile, keyHeaders, withHeaders } from "./key-file.ts";
import {
  decodePrivateKey,
  encodePrivateKey,
  isPrivateKeyEncrypted,
} from "./private-key-encryption.ts";

/** The decrypted contents of a key file. */
export interface NodeKeys {
  /** PKCS#8. */
  readonly privateKeyPem: string;
  /** The key that encrypts the file. */
  readonly unlockKey: UnlockKey;
  /** The Raft log's keys; undefined on a node that has never been a manager. */
  readonly dataKeys: DataKeys | undefined;
  /** The data key has been stored unencrypted and must be rotated. */
  readonly needsRotation: boolean;
  /** Unknown headers, which are preserved. */
  readonly otherHeaders: Readonly<Record<string, string>>;
}

const ownHeaders: readonly string[] = [...Object.values(keyHeaders), "Proc-Type", "DEK-Info"];

/**
 * Decodes a key file. `path` is used in errors. The unlock key is ignored if the file is not encrypted. Throws
 * `node-locked` if it is required but missing or wrong, or `key-file-invalid`.
 */
export function decodeNodeKeys(
  keyFile: KeyFile,
  unlockKey: Uint8Array | undefined,
  path: string,
): NodeKeys {
  const { headers } = keyFile;
  const names = [keyHeaders.dataKey, keyHeaders.pendingDataKey] as const;
  const isDataLocked = names.some((name) => isHeaderSealed(headers[name], name, path));
  const isLocked = isDataLocked || isPrivateKeyEncrypted(keyFile);
  if (isLocked && unlockKey === undefined) throw lockedError();
  const key = isLocked ? unlockKey : undefined;
  // Only the data keys show reliably whether the unlock key is correct; see private-key-encryption.ts.
  const [current, pending] = names.map((name) => decodeDataKey(headers[name], key, name, path));
  const privateKeyPem = decodePrivateKey(keyFile, key);
  if (privateKeyPem === undefined) {
    if (isLocked && !isDataLocked) throw lockedError();
    throw invalid(path, "it contains no private key");
  }
  return {
    privateKeyPem,
    unlockKey: { key, version: decodeVersion(headers[keyHeaders.keyVersion], path) },
    dataKeys: current === undefined ? undefined : { current, pending },
    needsRotation: headers[keyHeaders.dataKeyNeedsRotation] === "true",
    otherHeaders: Object.fromEntries(
      Object.entries(headers).filter(([name]) => !ownHeaders.includes(name)),
    ),
  };
}

/** Encodes the keys as a key file. */
export function encodeNodeKeys(keys: NodeKeys): KeyFile {
  const { dataKeys, needsRotation, otherHeaders, privateKeyPem, unlockKey } = keys;
  return withHeaders(encodePrivateKey(privateKeyPem, unlockKey.key), {
    ...otherHeaders,
    [keyHeaders.keyVersion]: String(unlockKey.version),
    [keyHeaders.dataKey]: encodeDataKey(dataKeys?.current, unlockKey.key),
    [keyHeaders.pendingDataKey]: encodeDataKey(dataKeys?.pending, unlockKey.key),
    [keyHeaders.dataKeyNeedsRotation]: needsRotation ? "true" : undefined,
  });
}

/** SwarmKit's error for a node whose keys cannot be decrypted, with a remedy added. */
export function lockedError(): SwarmdError {
  return new SwarmdError(
    "node-locked",
    "node is locked, and needs a valid unlock key: start swarmd with --unlock-key-file or --unlock-key; " +
      "to get the key, run `swarmctl cluster unlock-key default` on another manager; " +
      "if the key was rotated while this manager was down, start it once with the previous key",
  );
}

function isHeaderSealed(header: string | undefined, name: string, path: string): boolean {
  if (header === undefined) return false;
  try {
    return isSealed(Buffer.from(header, "base64"));
  } catch (error) {
    if (error instanceof WireError) throw invalid(path, `its ${name} header is corrupt`);
    throw error;
  }
}

function decodeDataKey(
  header: string | undefined,
  unlockKey: Uint8Array | undefined,
  name: string,
  path: string,
): Uint8Array | undefined {
  if (header === undefined) return undefined;
  const keys = unlockKey === undefined ? [] : [unlockKey];
  const key = openDataKey(Buffer.from(header, "base64"), keys, name, path);
  if (key.length !== dataKeyBytes) throw invalid(path, `its ${name} header is corrupt`);
  return new Uint8Array(key);
}

function openDataKey(
  record: Uint8Array,
  keys: readonly Uint8Array[],
  name: string,
  path: string,
): Uint8Array {
  try {
    return unseal(record, keys, `the ${name} header of ${path}`);
  } catch (error) {
    if (error instanceof WireError) throw invalid(path, `its ${name} header is corrupt`);
    if (error instanceof SwarmdError && error.code === "raft-key-wrong") throw lockedError();
    throw error;
  }
}

function encodeDataKey(
  key: Uint8Array | undefined,
  unlockKey: Uint8Array | undefined,
): string | undefined {
  if (key === undefined) return undefined;
  const record = unlockKey === undefined ? wrapClear(key) : seal(key, unlockKey);
  return Buffer.from(record).toString("base64");
}

function decodeVersion(header: string | undefined, path: string): number {
  const version = Number(header ?? "0");
  if (Number.isSafeInteger(version) && version >= 0) return version;
  throw invalid(path, `its ${keyHeaders.keyVersion} header is corrupt`);
}

function invalid(path: string, what: string): SwarmdError {
  return new SwarmdError(
    "key-file-invalid",
    `cannot use the key file ${path}: ${what}; restore it from a backup, or remove the node from ` +
      "the swarm and rejoin it with an empty state directory",
  );
}
