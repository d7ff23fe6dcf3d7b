import type { DeepPartial, MessageName, MessageTypes } from "../gen/types.ts";
import { compileDecoder, type Decode, relayedFields } from "./compile-decoder.ts";
import { compileEncoder, type Encode } from "./compile-encoder.ts";
import { DecodeError } from "./errors.ts";
import { createMessage, type PlainMessage } from "./message-defaults.ts";
import { getLayout } from "./message-layout.ts";
import { rememberDecoded, rememberEncoded, sharedMessages } from "./shared-messages.ts";
import { createReader, type Reader } from "./wire-read.ts";
import { createWriter, type Writer } from "./wire-write.ts";

/** Encodes and decodes one message type. */
export interface Codec<T> {
  /** The message's name, for example `Task`. */
  readonly name: string;
  /** Creates a message, using defaults for omitted fields. The given fields are copied but not validated. */
  create(init?: DeepPartial<T>): T;
  /** Throws an EncodeError that names the field if a value is invalid. The result may be a view of a larger buffer. */
  encode(value: T): Uint8Array;
  /** Like `encode`, for a caller that copies the result at once: the next encoding by any codec overwrites it. */
  encodeTransient(value: T): Uint8Array;
  /**
   * Throws a DecodeError if the input is malformed. The result does not alias `bytes`. Treat it as read-only: default
   * values and common submessages are frozen and shared.
   */
  decode(bytes: Uint8Array): T;
  /** Like `decode`, for a caller that never changes `bytes`: the `data` of a relayed message is a view of them. */
  decodeShared(bytes: Uint8Array): T;
}

/** The encoder and decoder of a message, each compiled on first use. */
interface Compiled {
  encode: Encode;
  decode: Decode;
}

/** A writer that grows beyond this size is discarded instead of reused. */
const WRITER_BYTES_KEPT_MAX = 1 << 20;

/** Encoded messages up to this size share a buffer. */
const SHARING_BYTES_MAX = 2048;
const SHARED_BUFFER_BYTES = 16_384;
let sharedBuffer = new ArrayBuffer(0);
let sharedBytesUsed = 0;

const compiledByName = new Map<string, Compiled>();
const codecs = new Map<string, Codec<unknown>>();

let sharedWriter: Writer | undefined;

/** Returns the codec for a message type. Throws a RangeError if the type is unknown. */
export function getCodec<Name extends MessageName>(name: Name): Codec<MessageTypes[Name]> {
  let codec = codecs.get(name);
  if (codec === undefined) {
    codec = createCodec(name);
    codecs.set(name, codec);
  }
  return codec as Codec<MessageTypes[Name]>;
}

function createCodec(name: string): Codec<unknown> {
  const compiled = getCompiled(getLayout(name).name);
  const isRelayed = relayedFields.has(`${name}.data`);
  return {
    name,
    create: (init) => createMessage(name, (init ?? {}) as PlainMessage),
    encode: (value) => copyOut(encodeWith(compiled, value as PlainMessage)),
    encodeTransient: (value) => encodeWith(compiled, value as PlainMessage),
    decode: (bytes) => decodeWith(name, compiled, isRelayed ? new Uint8Array(bytes) : bytes),
    decodeShared: (bytes) => decodeWith(name, compiled, bytes),
  };
}

function getCompiled(name: string): Compiled {
  const known = compiledByName.get(name);
  if (known !== undefined) return known;
  // Each stub replaces itself with the compiled function on its first call.
  const compiled: Compiled = {
    encode: (writer, message) => {
      const encode = compileEncoder(getLayout(name), getCompiled);
      compiled.encode = sharedMessages.has(name) ? rememberEncoded(encode) : encode;
      compiled.encode(writer, message);
    },
    decode: (reader, earlier) => {
      const decode = compileDecoder(getLayout(name), getCompiled);
      compiled.decode = sharedMessages.has(name) ? rememberDecoded(decode) : decode;
      return compiled.decode(reader, earlier);
    },
  };
  compiledByName.set(name, compiled);
  return compiled;
}

function encodeWith(compiled: Compiled, value: PlainMessage): Uint8Array {
  const writer = sharedWriter ?? createWriter();
  sharedWriter = undefined;
  compiled.encode(writer, value);
  const bytes = writer.finish(true);
  if (writer.buf.length <= WRITER_BYTES_KEPT_MAX) {
    writer.pos = 0;
    sharedWriter = writer;
  }
  return bytes;
}

/** Copies bytes out of the writer. Small copies share a buffer, as separate allocations cost ten times as much. */
function copyOut(bytes: Uint8Array): Uint8Array {
  const { length } = bytes;
  if (length > SHARING_BYTES_MAX) return new Uint8Array(bytes);
  if (sharedBytesUsed + length > sharedBuffer.byteLength) {
    sharedBuffer = new ArrayBuffer(SHARED_BUFFER_BYTES);
    sharedBytesUsed = 0;
  }
  const copy = new Uint8Array(sharedBuffer, sharedBytesUsed, length);
  sharedBytesUsed += length;
  copy.set(bytes);
  return copy;
}

function decodeWith(name: string, compiled: Compiled, bytes: Uint8Array): PlainMessage {
  if (!(bytes instanceof Uint8Array)) throw new TypeError(`${name}: decode requires a Uint8Array`);
  const reader: Reader = createReader(bytes);
  try {
    return compiled.decode(reader, undefined);
  } catch (error) {
    if (error instanceof DecodeError) throw error;
    const reason = error instanceof Error ? error.message : String(error);
    throw new DecodeError(name, `${reason} (byte ${reader.pos} of ${bytes.length})`, {
      cause: error,
    });
  }
}
