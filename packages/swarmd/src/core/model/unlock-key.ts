// The unlock key, with which managers encrypt their keys at rest. It is stored in the cluster object. Operators keep it
// in the form `SWMKEY-1-...` and supply it when a manager starts.
import type { Cluster, EncryptionKey } from "@swarmkit/proto/types";
import { isEqual } from "../lib/equal.ts";

/** The subsystem that identifies this key in `Cluster.unlockKeys`. It is the managers' certificate role. */
export const managerKeySubsystem = "swarm-manager";

/** The length of an unlock key, in bytes. */
export const unlockKeyBytes = 32;

/** One version of the key that encrypts a manager's keys. */
export interface UnlockKey {
  /** 32 bytes, or undefined if autolock is disabled. */
  readonly key: Uint8Array | undefined;
  /** The version of the cluster object that the key came from, or 0 if there was none yet. */
  readonly version: number;
}

/** How a manager should update the key that encrypts its files. */
export type KeyUpdate =
  | { readonly kind: "keep" }
  /** If `isLocking` is set, data that was stored unencrypted must be rewritten too. */
  | { readonly kind: "rotate"; readonly next: UnlockKey; readonly isLocking: boolean }
  /** The same version has two different keys, so the files are corrupt or belong to another swarm. */
  | { readonly kind: "conflict"; readonly version: number };

const prefix = "SWMKEY-1-";
const digits = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";

/** Returns the unlock key stored in the cluster object. */
export function unlockKeyOf(cluster: Cluster): UnlockKey {
  const entry = cluster.unlockKeys.find(({ subsystem }) => subsystem === managerKeySubsystem);
  const key = entry === undefined || entry.key.length === 0 ? undefined : entry.key;
  return { key, version: cluster.meta.version.index };
}

/** Returns the `Cluster.unlockKeys` entry for the managers' key. */
export function toManagerKey(key: Uint8Array): EncryptionKey {
  return { subsystem: managerKeySubsystem, algorithm: "AES_128_GCM", key, lamportTime: "0" };
}

/** Compares the key that encrypts the files with the key in the cluster object, using the same rules as SwarmKit. */
export function decideKeyUpdate(current: UnlockKey, cluster: Cluster): KeyUpdate {
  const next = unlockKeyOf(cluster);
  if (isEqual(current.key, next.key)) return { kind: "keep" };
  if (current.version === next.version) return { kind: "conflict", version: next.version };
  if (current.version > next.version) return { kind: "keep" };
  return { kind: "rotate", next, isLocking: current.key === undefined };
}

/** Formats a key as `SWMKEY-1-` followed by unpadded base64. Returns only the prefix if there is no key. */
export function formatUnlockKey(key: Uint8Array | undefined): string {
  if (key === undefined || key.length === 0) return prefix;
  const length = Math.ceil((key.length * 8) / 6);
  let value = 0n;
  for (const byte of key) value = (value << 8n) | BigInt(byte);
  value <<= BigInt(length * 6 - key.length * 8);
  let text = "";
  for (let position = length - 1; position >= 0; position -= 1) {
    text += digits[Number((value >> BigInt(position * 6)) & 63n)];
  }
  return prefix + text;
}

/** Returns undefined if the text is not a valid unlock key. */
export function parseUnlockKey(text: string): Uint8Array | undefined {
  const match = /^SWMKEY-1-([A-Za-z0-9+/]{43})$/.exec(text);
  if (match === null) return undefined;
  let value = 0n;
  for (const digit of match[1] as string) value = (value << 6n) | BigInt(digits.indexOf(digit));
  value >>= 2n;
  return Uint8Array.from({ length: unlockKeyBytes }, (_, position) =>
    Number((value >> BigInt((unlockKeyBytes - 1 - position) * 8)) & 255n),
  );
}
