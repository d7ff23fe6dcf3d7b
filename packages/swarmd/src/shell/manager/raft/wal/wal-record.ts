/**
 * Log records in etcd's format. A record is `{1: type, 2: crc, 3: data}`, and the checksum is cumulative over the data
 * of all records in the log. On disk, each record follows an 8-byte little-endian word whose low 56 bits are its
 * length. If the record is zero-padded to a multiple of eight bytes, the top byte is 0x80 plus the padding length.
 * Every word is therefore aligned and never crosses a disk sector.
 */
import { crc32c } from "../../../base/crc32c.ts";
import { readMessage, toBytes, toNumber, WireError, WireWriter } from "../../../base/wire.ts";

/** The types of records. */
export const recordTypes = { metadata: 1, entry: 2, state: 3, crc: 4, snapshot: 5 } as const;

/** One of `recordTypes`. */
export type RecordType = (typeof recordTypes)[keyof typeof recordTypes];

/** A record without its checksum. Only a checksum record has no data. */
export interface WalRecord {
  readonly type: RecordType;
  readonly data: Uint8Array | undefined;
}

/** A record as read from disk. */
export interface StoredRecord extends WalRecord {
  /** The stored checksum of all data up to and including this record. */
  readonly crc: number;
}

/** Size of the word that precedes a record. */
export const frameWordBytes = 8;

/** The content of a frame's word. */
export interface FrameWord {
  readonly recordBytes: number;
  readonly paddingBytes: number;
}

/** Encodes records and maintains the rolling checksum. */
export class RecordEncoder {
  #rollingCrc: number;
  readonly #chunks: Uint8Array[] = [];
  #chunksBytes = 0;

  /** `crc` is the checksum of everything written so far. */
  constructor(crc: number) {
    this.#rollingCrc = crc;
  }

  /** The checksum up to the last record. */
  get crc(): number {
    return this.#rollingCrc;
  }

  /** Appends a record. Its data must not be modified until `take` is called. */
  append(record: WalRecord): void {
    if (record.data !== undefined) this.#rollingCrc = crc32c(record.data, this.#rollingCrc);
    for (const part of encodeFrame(record, this.#rollingCrc)) {
      this.#chunks.push(part);
      this.#chunksBytes += part.length;
    }
  }

  /** Appends a record that contains only the current checksum. */
  appendCrc(): void {
    this.append({ type: recordTypes.crc, data: undefined });
  }

  /** Returns the bytes appended since the previous call. */
  take(): Uint8Array {
    const bytes = Buffer.concat(this.#chunks, this.#chunksBytes);
    this.#chunks.length = 0;
    this.#chunksBytes = 0;
    return bytes;
  }
}

/** Parses a frame's word, or returns undefined if it is invalid. */
export function parseFrameWord(low: number, high: number): FrameWord | undefined {
  const top = high >>> 24;
  const recordBytes = (high & 0xffffff) * 2 ** 32 + (low >>> 0);
  const paddingBytes = (8 - (recordBytes % 8)) % 8;
  const topExpected = paddingBytes === 0 ? 0 : 0x80 | paddingBytes;
  if (recordBytes === 0 || top !== topExpected || !Number.isSafeInteger(recordBytes)) {
    return undefined;
  }
  return { recordBytes, paddingBytes };
}

/** Decodes a frame's payload. Throws a WireError if it is not a record. */
export function decodeRecord(payload: Uint8Array): StoredRecord {
  const [type = 0, crc = 0, data] = readMessage(payload, "a record", [toNumber, toNumber, toBytes]);
  if (!isRecordType(type)) throw new WireError(`unknown record type ${type}`);
  if (crc > 0xffffffff) throw new WireError("a checksum has more than 32 bits");
  if ((data === undefined) !== (type === recordTypes.crc)) {
    throw new WireError(
      `a record of type ${type} ${data === undefined ? "has no" : "has unexpected"} data`,
    );
  }
  return { type, crc, data };
}

/** Returns the framed record in parts, to avoid copying its data, which may be large. */
function encodeFrame({ type, data }: WalRecord, crc: number): readonly Uint8Array[] {
  const writer = new WireWriter().number(1, type).number(2, crc);
  const fields = (data === undefined ? writer : writer.lengthOf(3, data.length)).finish();
  const recordBytes = fields.length + (data?.length ?? 0);
  const paddingBytes = (8 - (recordBytes % 8)) % 8;
  const word = Buffer.allocUnsafe(frameWordBytes);
  word.writeUInt32LE(recordBytes >>> 0, 0);
  const high = Math.floor(recordBytes / 2 ** 32);
  word.writeInt32LE(high | (paddingBytes === 0 ? 0 : (0x80 | paddingBytes) << 24), 4);
  return [word, fields, ...(data === undefined ? [] : [data]), new Uint8Array(paddingBytes)];
}

function isRecordType(type: number): type is RecordType {
  return type >= recordTypes.metadata && type <= recordTypes.snapshot;
}
