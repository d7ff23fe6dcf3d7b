/**
 * Distinguishes a torn last write, which is truncated, from corruption of acknowledged data, which is an error.
 *
 * The following holds for a write interrupted by a crash:
 *  - Writes are sequential. Each is synced before any of it is acknowledged and before the next one starts, so
 *    only the last write can be torn.
 *  - swarmd starts a write with a checksum record whenever all earlier data is durable. A checksum record after
 *    the damage therefore proves that the damaged bytes were durable and are not a torn write. (Go's log reader
 *    accepts such records anywhere, but Go does not write them.)
 *  - The disk writes whole sectors in any order, the file was previously zero, and the kernel may accept only
 *    the first part of a write. A torn record therefore contains an all-zero sector, or the file ends or is
 *    zero from some point within the record. Any other wrong bytes are corruption, wherever they are.
 *  - A segment is durably preallocated before use and is truncated only once its successor exists. A shorter
 *    last segment was truncated externally, so the record in which it ends had been complete. (Go's repair
 *    truncates at a record boundary, and an external truncation at a boundary is indistinguishable from that.)
 *  - A segment's header is synced before the file is renamed into place, and a segment is complete before the
 *    next one exists.
 *
 * Limitation: if the medium zeroes a whole sector of the last write after it was acknowledged, the format cannot
 * distinguish that from a torn write.
 */
import { frameWordBytes, parseFrameWord, recordTypes } from "./wal-record.ts";
import type { Segment } from "./wal-segment.ts";

/** The smallest unit that a disk writes atomically. */
export const sectorBytes = 512;

/** An intact record that happens to end in zeros has fewer trailing zero bytes than this. */
const zeroTailBytesMin = 8;

/** The position at which reading a segment failed. */
export interface DamageSite {
  /** Offset of the unreadable frame. */
  readonly offset: number;
  readonly isLastSegment: boolean;
  /** Whether the segment's header records were read. */
  readonly isPastHead: boolean;
  /** The preallocated size of a segment. */
  readonly segmentBytes: number;
}

/** Returns why the damage cannot be a torn write, or undefined if it can be. */
export function findCorruption(segment: Segment, site: DamageSite): string | undefined {
  if (!site.isLastSegment) return "a later segment exists";
  if (!site.isPastHead) return "the damage is in the segment's header";
  if (segment.fileBytes < site.segmentBytes)
    return "the file is shorter than its preallocated size";
  const next = findLaterWrite(segment.content, site.offset);
  if (next !== undefined) return `a later write begins at offset ${next}`;
  return findUntornReason(segment, site.offset);
}

/** Finds a checksum record after `offset`, which marks the start of a later write. */
function findLaterWrite(content: Uint8Array, offset: number): number | undefined {
  const view = viewOf(content);
  for (let at = offset + frameWordBytes; at + frameWordBytes < content.length; at += 8) {
    const word = parseFrameWord(view.getUint32(at, true), view.getUint32(at + 4, true));
    if (word === undefined || word.recordBytes < 4 || word.recordBytes > 8) continue;
    const start = at + frameWordBytes;
    const payload = new Uint8Array(word.recordBytes);
    payload.set(content.subarray(start, start + word.recordBytes));
    if (isCrcRecord(payload)) return at;
  }
  return undefined;
}

function isCrcRecord(payload: Uint8Array): boolean {
  if (payload[0] !== 0x08 || payload[1] !== recordTypes.crc || payload[2] !== 0x10) return false;
  return skipVarint(payload, 3) === payload.length;
}

function findUntornReason(segment: Segment, offset: number): string | undefined {
  const start = offset + frameWordBytes;
  if (start > segment.fileBytes) return undefined;
  const sectorEnd = offset - (offset % sectorBytes) + sectorBytes;
  const [low, high] = [segment.uint32(offset), segment.uint32(offset + 4)];
  if (low === 0 && high === 0) {
    if (segment.isZero(offset, sectorEnd)) return undefined;
    return "the record's length is zero, but its sector was written";
  }
  const word = parseFrameWord(low, high);
  if (word === undefined) return "the record's length is not valid";
  const declaredBytes = findDeclaredBytes(readIntactHeader(segment, start, sectorEnd));
  if (declaredBytes !== undefined && declaredBytes !== word.recordBytes) {
    return "the record's two length fields do not match";
  }
  const end = start + word.recordBytes + word.paddingBytes;
  const isUnfinished = segment.content.length <= start + word.recordBytes - zeroTailBytesMin;
  if (end > segment.fileBytes || isUnfinished) return undefined;
  for (let sector = sectorEnd; sector < end; sector += sectorBytes) {
    if (segment.isZero(sector, sector + sectorBytes)) return undefined;
  }
  return "the record's content is invalid although all of its sectors were written";
}

/** Returns the first bytes of the record that were definitely written. */
function readIntactHeader(segment: Segment, start: number, sectorEnd: number): Uint8Array {
  const headerBytesMax = 24;
  const isNextMissing = segment.isZero(sectorEnd, sectorEnd + sectorBytes);
  const end = Math.min(start + headerBytesMax, segment.content.length);
  return segment.slice(start, isNextMissing ? Math.min(end, sectorEnd) : end);
}

/** Returns the record's length according to its own fields, or undefined if they are truncated. */
function findDeclaredBytes(header: Uint8Array): number | undefined {
  const crcEnd = skipVarint(header, 3);
  if (crcEnd === undefined || header[1] === recordTypes.crc) return crcEnd;
  const lengthEnd = skipVarint(header, crcEnd + 1);
  if (lengthEnd === undefined) return undefined;
  let dataBytes = 0;
  for (let at = lengthEnd - 1; at > crcEnd; at -= 1) {
    dataBytes = dataBytes * 0x80 + ((header[at] as number) & 0x7f);
  }
  return lengthEnd + dataBytes;
}

/** Returns the position after the varint at `position`. */
function skipVarint(bytes: Uint8Array, position: number): number | undefined {
  for (let at = position; at < bytes.length; at += 1) {
    if ((bytes[at] as number) < 0x80) return at + 1;
  }
  return undefined;
}

function viewOf(bytes: Uint8Array): DataView {
  return new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
}
