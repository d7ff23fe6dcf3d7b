import type { Decode } from "./compile-decoder.ts";
import type { Encode } from "./compile-encoder.ts";
import { freezeMessage, toMutable } from "./freeze.ts";
import type { PlainMessage } from "./message-defaults.ts";

/**
 * Messages that many others hold, and that go over the wire again with each of them: all tasks of a
 * service have one spec, which is most of a task's bytes and never changes.
 */
export const sharedMessages: ReadonlySet<string> = new Set(["TaskSpec"]);

/**
 * Encodes a frozen message once, and copies its bytes from then on, for as long as the message is there.
 * What is frozen is taken to be frozen throughout, as the store has it.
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

/** Longer ones are decoded each time. */
const rememberedBytesMax = 16_384;
/** Of the bytes from which messages came that are remembered: twice as many at most. */
const rememberedBytesTotal = 2 ** 20;

interface Decoded {
  readonly bytes: Uint8Array;
  readonly message: PlainMessage;
}

/** One for each decoder that remembers: forgets what has not come since the last call. */
const forgetters: (() => void)[] = [];

/** How often a program that runs for long calls `forgetIdleMessages`. */
export const idleMessagesMs = 60_000;

/**
 * Lets go of the decoded messages that have not come again since the last call. A small one takes twenty times its bytes
 * in memory, and most are specs of services that are long gone.
 */
export function forgetIdleMessages(): void {
  for (const forget of forgetters) forget();
}

/** Gives the same frozen message for the same bytes, as long as they come again soon enough. */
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
