import type { Decode } from "./compile-decoder.ts";
import type { Encode } from "./compile-encoder.ts";
import { freezeMessage, toMutable } from "./freeze.ts";
import type { PlainMessage } from "./message-defaults.ts";

/**
 * Message types whose encoding and decoding are cached. All tasks of a service share one immutable spec, which accounts
 * for most of a task's bytes.
 */
export const sharedMessages: ReadonlySet<string> = new Set(["TaskSpec"]);

/**
 * Caches the encoding of a frozen message for its lifetime. A frozen message is assumed to be deeply frozen, as it is
 * in the store.
 */
export function rememberEncoded(encode: Encode): Encode {
  const encoded = new WeakMap<PlainMessage, Uint8Array>();
  return (writer, message) => {
    const known = encoded.get(message);
    if (known !== undefined) {
      writer.raw(known);
      return;
    }
    const start = writer.pos;
    encode(writer, message);
    if (!Object.isFrozen(message)) return;
    encoded.set(message, new Uint8Array(writer.buf.subarray(start, writer.pos)));
  };
}

/** Larger messages are not cached. */
const rememberedBytesMax = 16_384;
/** Size of one cache generation, in encoded bytes. The cache keeps two generations. */
const rememberedBytesTotal = 2 ** 20;

interface Decoded {
  readonly bytes: Uint8Array;
  readonly message: PlainMessage;
}

/** One function per caching decoder. Each evicts the entries unused since its previous call. */
const forgetters: (() => void)[] = [];

/** The interval at which long-running programs should call `forgetIdleMessages`. */
export const idleMessagesMs = 60_000;

/**
 * Evicts decoded messages that have not been used since the last call. A small message takes twenty times its encoded
 * size in memory, and most idle entries are specs of removed services.
 */
export function forgetIdleMessages(): void {
  for (const forget of forgetters) forget();
}

/** Caches decoding, so that recently seen bytes yield the same frozen message. */
export function rememberDecoded(decode: Decode): Decode {
  let recent = new Map<number, Decoded>();
  let older = new Map<number, Decoded>();
  let recentBytes = 0;
  const forget = (): void => {
    older = recent;
    recent = new Map();
    recentBytes = 0;
  };
  forgetters.push(forget);
  const remember = (key: number, decoded: Decoded): void => {
    if (recentBytes > rememberedBytesTotal) forget();
    recent.set(key, decoded);
    recentBytes += decoded.bytes.length;
  };
  return (reader, earlier) => {
    if (earlier !== undefined) {
      return decode(reader, Object.isFrozen(earlier) ? toMutable(earlier) : earlier);
    }
    const { buf, pos, len } = reader;
    if (len - pos > rememberedBytesMax) return decode(reader, undefined);
    const key = hash(buf, pos, len);
    const known = recent.get(key) ?? older.get(key);
    if (known !== undefined && isSame(known.bytes, buf, pos, len)) {
      if (!recent.has(key)) remember(key, known);
      reader.pos = len;
      return known.message;
    }
    const message = freezeMessage(decode(reader, undefined));
    remember(key, { bytes: new Uint8Array(buf.subarray(pos, len)), message });
    return message;
  };
}

/** FNV-1a. */
function hash(buffer: Uint8Array, start: number, end: number): number {
  let sum = 0x811c9dc5;
  for (let position = start; position < end; position += 1) {
    sum = Math.imul(sum ^ (buffer[position] ?? 0), 0x01000193);
  }
  return sum;
}

function isSame(bytes: Uint8Array, buffer: Uint8Array, start: number, end: number): boolean {
  if (bytes.length !== end - start) return false;
  for (let position = 0; position < bytes.length; position += 1) {
    if (bytes[position] !== buffer[start + position]) return false;
  }
  return true;
}
