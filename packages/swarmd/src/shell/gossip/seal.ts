// Authenticated encryption (AES-GCM) of gossip messages. Any peer that holds one of the swarm's keys is a member.
import { createCipheriv, createDecipheriv, randomBytes } from "node:crypto";

/** The encryption format version. Version 1 has no padding. */
const version = 1;
const nonceBytes = 12;
const tagBytes = 16;
/** The number of bytes that encryption adds to a packet. */
const sealBytes: number = 1 + nonceBytes + tagBytes;

/** A TCP message starts with this type and its length, both of which are authenticated. */
const streamType = 10;
export const streamHeadBytes = 5;

/** `signed` is the plaintext header, used as additional authenticated data. */
export function seal(
  content: Uint8Array,
  key: Uint8Array,
  signed: Uint8Array = new Uint8Array(),
): Buffer {
  const nonce = randomBytes(nonceBytes);
  const cipher = createCipheriv("aes-128-gcm", key, nonce).setAAD(signed);
  const sealed = [cipher.update(content), cipher.final(), cipher.getAuthTag()];
  return Buffer.concat([Buffer.from([version]), nonce, ...sealed]);
}

/** Returns undefined if none of the keys decrypts the message. */
export function open(
  sealed: Uint8Array,
  keys: readonly Uint8Array[],
  signed: Uint8Array = new Uint8Array(),
): Buffer | undefined {
  if (sealed.length < sealBytes || sealed[0] !== version) return undefined;
  const nonce = sealed.subarray(1, 1 + nonceBytes);
  const content = sealed.subarray(1 + nonceBytes, -tagBytes);
  for (const key of keys) {
    const decipher = createDecipheriv("aes-128-gcm", key, nonce, { authTagLength: tagBytes })
      .setAAD(signed)
      .setAuthTag(sealed.subarray(-tagBytes));
    try {
      return Buffer.concat([decipher.update(content), decipher.final()]);
    } catch {
      // Try the next key.
    }
  }
  return undefined;
}

export function sealStream(content: Uint8Array, key: Uint8Array): Buffer {
  const head = Buffer.alloc(streamHeadBytes, streamType);
  head.writeUInt32BE(content.length + sealBytes, 1);
  return Buffer.concat([head, seal(content, key, head)]);
}

/** Returns the length of the body, or undefined if the header is not that of an encrypted message. */
export function readStreamLength(head: Buffer): number | undefined {
  return head[0] === streamType ? head.readUInt32BE(1) : undefined;
}

export function openStream(message: Buffer, keys: readonly Uint8Array[]): Buffer | undefined {
  const head = message.subarray(0, streamHeadBytes);
  return open(message.subarray(streamHeadBytes), keys, Uint8Array.from(head));
}
