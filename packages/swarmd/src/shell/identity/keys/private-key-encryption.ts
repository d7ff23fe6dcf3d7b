/**
 * Encrypts a node's private key with the unlock key in SwarmKit's format: PKCS#8 with PBES2, using AES-256-CBC and
 * PBKDF2-HMAC-SHA1 (2048 iterations, 8-byte salt) over the raw 32-byte key. OpenSSL would use a hash that SwarmKit
 * cannot read, so the DER is built here. SHA-1 and the low iteration count are safe because the unlock key is random.
 * The format has no checksum, so the unlock key is verified with the authenticated data key header instead.
 */
import { createCipheriv, createPrivateKey, pbkdf2Sync, randomBytes } from "node:crypto";
import {
  encodeDer,
  integer,
  objectIdentifier,
  octetString,
  sequence,
  toPem,
} from "../../tls/der.ts";
import { exportKey } from "../../tls/export-key.ts";
import { formatKeyFile, type KeyFile, parseKeyFile } from "./key-file.ts";

const iterations = 2048;
const saltBytes = 8;
const keyBytes = 32;
const blockBytes = 16;

const pbes2 = "1.2.840.113549.1.5.13";
const pbkdf2 = "1.2.840.113549.1.5.12";
const aes256Cbc = "2.16.840.1.101.3.4.1.42";

/** Headers of a key in the legacy encrypted PEM format (RFC 1421). */
const legacyHeaders = { type: "Proc-Type", algorithm: "DEK-Info" } as const;

/** Whether the private key itself is encrypted. */
export function isPrivateKeyEncrypted(keyFile: KeyFile): boolean {
  if (keyFile.label.startsWith("ENCRYPTED ")) return true;
  return (keyFile.headers[legacyHeaders.type] ?? "").includes("ENCRYPTED");
}

/** Encodes a private key as a PEM block without headers, encrypted if an unlock key is given. */
export function encodePrivateKey(
  privateKeyPem: string,
  unlockKey: Uint8Array | undefined,
): KeyFile {
  const key = createPrivateKey(privateKeyPem);
  const der = key.export({ type: "pkcs8", format: "der" });
  const pem =
    unlockKey === undefined
      ? toPem("PRIVATE KEY", der)
      : toPem("ENCRYPTED PRIVATE KEY", encrypt(der, unlockKey));
  return parseKeyFile(pem, "of this node");
}

/** Returns the unencrypted private key as PKCS#8 PEM, or undefined if it cannot be decrypted. */
export function decodePrivateKey(
  keyFile: KeyFile,
  unlockKey: Uint8Array | undefined,
): string | undefined {
  const { headers } = keyFile;
  const legacy = [legacyHeaders.type, legacyHeaders.algorithm].flatMap((name) => {
    const value = headers[name];
    return value === undefined ? [] : [[name, value] as const];
  });
  const pem = formatKeyFile({ ...keyFile, headers: Object.fromEntries(legacy) });
  try {
    const passphrase = unlockKey === undefined ? {} : { passphrase: Buffer.from(unlockKey) };
    const key = createPrivateKey({ key: pem, format: "pem", ...passphrase });
    return exportKey(key);
  } catch {
    // OpenSSL's error is dropped: it does not help users, and it could contain key material.
    return undefined;
  }
}

function encrypt(der: Uint8Array, unlockKey: Uint8Array): Uint8Array {
  const salt = randomBytes(saltBytes);
  const vector = randomBytes(blockBytes);
  const key = pbkdf2Sync(unlockKey, salt, iterations, keyBytes, "sha1");
  const cipher = createCipheriv("aes-256-cbc", key, vector);
  const content = Buffer.concat([cipher.update(der), cipher.final()]);
  const derivation = sequence(
    objectIdentifier(pbkdf2),
    sequence(octetString(salt), integer(Uint8Array.of(iterations >> 8, iterations & 0xff))),
  );
  const scheme = sequence(objectIdentifier(aes256Cbc), octetString(vector));
  const algorithm = sequence(objectIdentifier(pbes2), sequence(derivation, scheme));
  return encodeDer(sequence(algorithm, octetString(content)));
}
