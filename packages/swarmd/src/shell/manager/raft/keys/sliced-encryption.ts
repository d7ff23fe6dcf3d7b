/**
 * The encryption of encryption.ts, performed in slices that yield to the event loop. Encrypting 70 MB at once would
 * block the process for half a second, which could cost a leader its leadership. The output is identical to the
 * one-shot form: the first 32 bytes of the XSalsa20 keystream are the Poly1305 key, and the rest is XORed with the
 * plaintext.
 */
import { timingSafeEqual } from "node:crypto";
import { setImmediate } from "node:timers/promises";
import { poly1305 } from "@noble/ciphers/_poly1305.js";
import { xsalsa20 } from "@noble/ciphers/salsa.js";
import { crc32c } from "../../../base/crc32c.ts";
import { WireWriter } from "../../../base/wire.ts";
import {
  boxTagBytes,
  checkSealed,
  drawNonce,
  parseSealed,
  type SealedRecord,
  sealAlgorithms,
  type Unsealed,
  wrongKeyError,
} from "../../../identity/keys/encryption.ts";

/** About 1.5 ms of work, and a multiple of the cipher's block size. */
export const sliceBytes: number = 256 * 1024;

/** The block size of XSalsa20. */
const blockBytes = 64;
/** Bytes of the first keystream block that remain for the plaintext. */
const firstPartBytes = 32;

/** The cipher state for one message, with the first keystream block already computed. */
interface BoxStream {
  readonly key: Uint8Array;
  readonly nonce: Uint8Array;
  readonly firstBlock: Uint8Array;
}

/** Like `seal`, in slices. */
export async function sealInSlices(plain: Uint8Array, key: Uint8Array): Promise<Uint8Array> {
  const nonce = drawNonce();
  const boxBytes = boxTagBytes + plain.length;
  const head = new WireWriter(24)
    .number(1, sealAlgorithms.secretbox)
    .lengthOf(2, boxBytes)
    .finish();
  const tail = new WireWriter(32).bytes(3, nonce).finish();
  const record = new Uint8Array(head.length + boxBytes + tail.length);
  record.set(head);
  record.set(tail, head.length + boxBytes);
  const box = record.subarray(head.length, head.length + boxBytes);
  const cipherText = box.subarray(boxTagBytes);
  const stream = openStream(key, nonce);
  await xorInSlices(stream, plain, cipherText);
  box.set(await authenticateInSlices(stream, cipherText));
  return record;
}

/** Like `unseal`, in slices. */
export async function unsealInSlices(
  sealed: Uint8Array,
  keys: readonly Uint8Array[],
  what: string,
): Promise<Unsealed> {
  const record = parseSealed(sealed);
  if (!checkSealed(record, what)) return { plain: record.data, key: undefined };
  for (const key of keys) {
    const plain = await openBoxInSlices(record, key);
    if (plain !== undefined) return { plain, key };
  }
  throw wrongKeyError(what);
}

/** Like `crc32c` over consecutive parts, in slices. */
export async function crc32cInSlices(parts: readonly Uint8Array[]): Promise<number> {
  let crc = 0;
  for (const part of parts) {
    for await (const slice of slicesOf(part, 0)) crc = crc32c(slice, crc);
  }
  return crc;
}

async function openBoxInSlices(
  { data, nonce }: SealedRecord,
  key: Uint8Array,
): Promise<Uint8Array | undefined> {
  const stream = openStream(key, nonce);
  const cipherText = data.subarray(boxTagBytes);
  const tag = await authenticateInSlices(stream, cipherText);
  if (!timingSafeEqual(tag, data.subarray(0, boxTagBytes))) return undefined;
  const plain = new Uint8Array(cipherText.length);
  await xorInSlices(stream, cipherText, plain);
  return plain;
}

function openStream(key: Uint8Array, nonce: Uint8Array): BoxStream {
  return { key, nonce, firstBlock: xsalsa20(key, nonce, new Uint8Array(blockBytes)) };
}

async function authenticateInSlices(
  stream: BoxStream,
  cipherText: Uint8Array,
): Promise<Uint8Array> {
  const mac = poly1305.create(stream.firstBlock.subarray(0, blockBytes - firstPartBytes));
  for await (const slice of slicesOf(cipherText, 0)) mac.update(slice);
  return mac.digest();
}

/** XORs `from` with the keystream into `to`, which has the same length. */
async function xorInSlices(stream: BoxStream, from: Uint8Array, to: Uint8Array): Promise<void> {
  const { key, nonce, firstBlock } = stream;
  const firstEnd = Math.min(firstPartBytes, from.length);
  for (let at = 0; at < firstEnd; at += 1) {
    to[at] = (from[at] as number) ^ (firstBlock[blockBytes - firstPartBytes + at] as number);
  }
  let position = firstEnd;
  for await (const slice of slicesOf(from, firstEnd)) {
    const block = 1 + (position - firstEnd) / blockBytes;
    // Copy to a word-aligned buffer, on which the cipher is several times faster.
    to.set(xsalsa20(key, nonce, new Uint8Array(slice), undefined, block), position);
    position += slice.length;
  }
}

/** Yields views of the bytes from `start`, letting the event loop run between them. */
async function* slicesOf(bytes: Uint8Array, start: number): AsyncGenerator<Uint8Array> {
  for (let at = start; at < bytes.length; at += sliceBytes) {
    if (at > start) await setImmediate();
    yield bytes.subarray(at, at + sliceBytes);
  }
}
