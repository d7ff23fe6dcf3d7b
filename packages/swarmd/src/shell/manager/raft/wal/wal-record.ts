/**
 * Records of the log as etcd writes them. A record is `{1: type, 2: crc, 3: data}`; the checksum runs on
 * over the data of all records since the log began. On disk a record is framed by an 8-byte little-endian
 * word: the low 56 bits are the record's length; when zero bytes follow to fill up eight, the top byte is
 * 0x80 plus their number. So every word is aligned and never crosses a disk sector.
 */
import { crc32c } from "../../../base/crc32c.ts";
import { readFields, toBytes, toNumber, WireError, WireWriter } from "../../../base/wire.ts";

/** What a record's data is. */
export const recordTypes = { metadata: 1, entry: 2, state: 3, crc: 4, snapshot: 5 } as const;

/** One of `recordTypes`. */
export type RecordType = (typeof recordTypes)[keyof typeof recordTypes];

/** A record without its checksum. Only a checksum record has no data. */
export interface WalRecord {
  readonly type: RecordType;
  readonly data: Uint8Array | undefined;
}

/** A record as read. */
export interface StoredRecord extends WalRecord {
  /** As stored: the checksum over all data up to and with this record. */
  readonly crc: number;
}

/** Bytes of the word before a record. */
export const frameWordBytes = 8;

/** The content of a frame's word. */
export interface FrameWord {
  readonly recordBytes: number;
  readonly paddingBytes: number;
}

/** Turns records into bytes and keeps the rolling checksum. */
export class RecordEncoder {
  #rollingCrc: number;
  readonly #chunks: Uint8Array[] = [];
  #chunksBytes = 0;

  /** `crc` is the checksum of all that was written before. */
  constructor(crc: number) {
    this.#rollingCrc = crc;
  }

  /** The checksum up to the last record. */
  get crc(): number {
    return this.#rollingCrc;
  }

  /** Appends one record; its data must stay as it is until `take`. */
  append(record: WalRecord): void {
    if (record.data !== undefined) this.#rollingCrc = crc32c(record.data, this.#rollingCrc);
    for (const part of encodeFrame(record, this.#rollingCrc)) {
      this.#chunks.push(part);
      this.#chunksBytes += part.length;
    }
  }

  /** A record that holds only the checksum so far. */
  appendCrc(): void {
    this.append({ type: recordTypes.crc, data: undefined });
  }

  /** All bytes since the last call. */
  take(): Uint8Array {
    const bytes = Buffer.concat(this.#chunks, this.#chunksBytes);
    this.#chunks.length = 0;
    this.#chunksBytes = 0;
    return bytes;
  }
}

/** Reads a frame's word; undefined when no writer produces such a word. */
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

/** Decodes what a frame holds. Throws a WireError when it is no record. */
export function decodeRecord(payload: Uint8Array): StoredRecord {
  let type = 0;
  let crc = 0;
  let data: Uint8Array | undefined;
  for (const field of readFields(payload)) {
    if (field.field === 1) type = toNumber(field);
    else if (field.field === 2) crc = toNumber(field);
    else if (field.field === 3) data = toBytes(field);
    else throw new WireError(`a record has no field ${field.field}`);
  }
  if (!isRecordType(type)) throw new WireError(`no record is of type ${type}`);
  if (crc > 0xffffffff) throw new WireError("a checksum has more than 32 bits");
  if ((data === undefined) !== (type === recordTypes.crc)) {
    throw new WireError(`a record of type ${type} ${data === undefined ? "lacks" : "has"} data`);
  }
  return { type, crc, data };
}

/** The record in its frame, in parts: its data may be large, and is not copied for this. */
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
