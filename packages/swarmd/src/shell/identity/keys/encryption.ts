/**
 * Encrypts Raft entries and snapshots at rest by wrapping them in a MaybeEncryptedRecord. Records are written as NaCl
 * secretboxes (XSalsa20-Poly1305) with the node's 32-byte data encryption key. Unencrypted records can also be read.
 * Snapshots are large and use sliced-encryption.ts, which produces the same format.
 */
import { xsalsa20poly1305 } from "@noble/ciphers/salsa.js";
import { drawBytes } from "../../base/draw-bytes.ts";
import { SwarmdError } from "../../base/errors.ts";
import { readMessage, toBytes, toNumber, WireError, WireWriter } from "../../base/wire.ts";

/** Length of a data encryption key. */
export const dataKeyBytes = 32;

/** Length of the authentication tag at the start of a secretbox. */
export const boxTagBytes = 16;

/** MaybeEncryptedRecord.Algorithm. */
export const sealAlgorithms = { none: 0, secretbox: 1, fernet: 2 } as const;

const nonceBytes = 24;

/** Encrypts `plain` with `key`. */
export function seal(plain: Uint8Array, key: Uint8Array): Uint8Array {
  const nonce = drawNonce();
  const box = xsalsa20poly1305(key, nonce).encrypt(plain);
  return new WireWriter(box.length + 48)
    .number(1, sealAlgorithms.secretbox)
    .bytes(2, box)
    .bytes(3, nonce)
    .finish();
}

/** Wraps `plain` in an unencrypted record. */
export function wrapClear(plain: Uint8Array): Uint8Array {
  return new WireWriter(plain.length + 8).bytes(2, plain).finish();
}

/** A record's plaintext and the key that decrypted it. The key is undefined for an unencrypted record. */
export interface Unsealed {
  readonly plain: Uint8Array;
  readonly key: Uint8Array | undefined;
}

/**
 * Decrypts a record with the first of `keys` that works. `what` names the record in errors: `raft-key-wrong` if no key
 * works, `wal-unsupported` for an unsupported algorithm. Throws a WireError for a malformed record.
 */
export function unseal(sealed: Uint8Array, keys: readonly Uint8Array[], what: string): Uint8Array {
  return unsealByAny(sealed, keys, what).plain;
}

/** Like `unseal`, but also returns the key that was used. */
export function unsealByAny(
  sealed: Uint8Array,
  keys: readonly Uint8Array[],
  what: string,
): Unsealed {
  const record = parseSealed(sealed);
  if (!checkSealed(record, what)) return { plain: record.data, key: undefined };
  for (const key of keys) {
    const plain = openBox(record, key);
    if (plain !== undefined) return { plain, key };
  }
  throw wrongKeyError(what);
}

/** Whether the record is encrypted. Throws a WireError for a malformed record. */
export function isSealed(record: Uint8Array): boolean {
  return parseSealed(record).algorithm !== sealAlgorithms.none;
}

/** The fields of an encrypted record, as views into its bytes. */
export interface SealedRecord {
  readonly algorithm: number;
  readonly data: Uint8Array;
  readonly nonce: Uint8Array;
}

/** Parses a record. Throws a WireError. */
export function parseSealed(sealed: Uint8Array): SealedRecord {
  const readers = [toNumber, toBytes, toBytes] as const;
  const [algorithm = 0, data = new Uint8Array(), nonce = new Uint8Array()] = readMessage(
    sealed,
    "an encrypted record",
    readers,
  );
  return { algorithm, data, nonce };
}

/** Returns false for an unencrypted record and true for a secretbox. Otherwise throws like `unseal`. */
export function checkSealed({ algorithm, data, nonce }: SealedRecord, what: string): boolean {
  if (algorithm === sealAlgorithms.none) return false;
  if (algorithm !== sealAlgorithms.secretbox) {
    const name =
      algorithm === sealAlgorithms.fernet
        ? "Fernet (used by FIPS nodes)"
        : `algorithm ${algorithm}`;
    throw new SwarmdError(
      "wal-unsupported",
      `${what} is encrypted with ${name}, which this version does not support: ` +
        "use the Docker Engine or swarmd version that wrote it, or remove the node and rejoin it",
    );
  }
  if (nonce.length !== nonceBytes) throw new WireError("the nonce has the wrong length");
  if (data.length < boxTagBytes)
    throw new WireError("the ciphertext is shorter than its authentication tag");
  return true;
}

/** The error for a record that none of the keys can decrypt. */
export function wrongKeyError(what: string): SwarmdError {
  return new SwarmdError(
    "raft-key-wrong",
    `${what} cannot be decrypted: the raft-dek in certificates/swarm-node.key is not the key ` +
      "it was encrypted with; restore the key file that belongs to this state directory",
  );
}

/** Generates a random nonce. */
export function drawNonce(): Uint8Array {
  return drawBytes(nonceBytes);
}

function openBox({ data, nonce }: SealedRecord, key: Uint8Array): Uint8Array | undefined {
  try {
    return xsalsa20poly1305(key, nonce).decrypt(data);
  } catch {
    // The only possible failure is an authentication tag mismatch.
    return undefined;
  }
}
