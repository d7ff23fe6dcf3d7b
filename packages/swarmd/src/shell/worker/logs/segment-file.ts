// The files of the log archive, version 1. A task's log is split into segments named TASK.NUMBER.json.gz, so that its
// oldest part can be deleted alone. A segment is gzip: a header line of JSON, followed by whole records.
// In a pod, each container has its own log: TASK.CONTAINER.NUMBER.json.gz.
import { createReadStream } from "node:fs";
import { stat } from "node:fs/promises";
import { pipeline } from "node:stream";
import { promisify } from "node:util";
import { createGunzip, gzip } from "node:zlib";
import { getCodec } from "@swarmkit/proto";
import type { LogSource } from "@swarmkit/proto/types";
import type { Millis } from "../../../core/lib/time.ts";
import type { RetainedSegment } from "../../../core/log-search/retention.ts";
import { ownerNameOf } from "../../../core/log-search/sources.ts";
import { alignRecords, chunkBytes, type LogRecords } from "../../log-search/records.ts";

export const segmentSuffix = ".json.gz";
const version = 1;
/** A small file still occupies a whole block. */
const blockBytes = 4096;
/** Three times as fast as the default level, and the container's removal waits for it. */
const compressionLevel = 2;

export interface SegmentHeader {
  readonly source: LogSource;
  readonly savedAtMs: Millis;
  readonly number: number;
  /** Marks a completed save. */
  readonly isLast: boolean;
}

export interface Segment extends SegmentHeader, RetainedSegment {
  readonly path: string;
}

export function toSegment(header: SegmentHeader, path: string, fileBytes: number): Segment {
  const bytes = Math.ceil(fileBytes / blockBytes) * blockBytes;
  return { ...header, path, bytes, owner: ownerNameOf(header.source) };
}

/** Yields the contents of a log's segments, which exceed `bytesMin` by at most one chunk. An empty log has none. */
export async function* splitLog(
  records: LogRecords,
  bytesMin: number,
): AsyncIterable<{ readonly chunks: readonly Buffer[]; readonly isLast: boolean }> {
  let chunks: Buffer[] = [];
  let bytes = 0;
  for await (const chunk of alignRecords(records)) {
    if (bytes >= bytesMin && chunk.length > 0) {
      yield { chunks, isLast: false };
      [chunks, bytes] = [[], 0];
    }
    chunks.push(chunk);
    bytes += chunk.length;
  }
  if (bytes > 0) yield { chunks, isLast: true };
}

export function encodeSegment(header: SegmentHeader, chunks: readonly Buffer[]): Promise<Buffer> {
  const line = Buffer.from(`${JSON.stringify({ version, ...header })}\n`);
  return promisify(gzip)(Buffer.concat([line, ...chunks]), { level: compressionLevel });
}

export async function inspectSegment(path: string): Promise<Segment> {
  for await (const line of alignRecords(decompress(path, blockBytes))) {
    const { version: found, source, ...header } = JSON.parse(line.toString());
    if (found !== version) break;
    const { size } = await stat(path);
    return toSegment({ ...header, source: getCodec("LogSource").create(source) }, path, size);
  }
  throw new Error("unknown file format");
}

export async function* readSegment({ path }: Segment): LogRecords {
  let isInHeader = true;
  for await (const chunk of decompress(path, chunkBytes)) {
    const start: number = isInHeader ? chunk.indexOf("\n") + 1 : 0;
    isInHeader &&= start === 0;
    if (!isInHeader) yield chunk.subarray(start);
  }
}

function decompress(path: string, chunkSize: number): LogRecords {
  const file = createReadStream(path, { highWaterMark: chunkSize });
  // The reader gets the errors of both streams.
  return pipeline(file, createGunzip({ chunkSize }), () => undefined);
}
