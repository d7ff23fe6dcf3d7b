// The journal's file format. Each file holds one task: a header that detects torn writes, followed by the task message
// with its latest status.
//
//   0  "SKTJ"         magic
//   4  1 or 2         version
//   5  0 or 1         1 while the task is assigned to this node
//   6  0 0            reserved
//   8  CRC-32 (LE)    of bytes 4..8 and everything from byte 12
//   12 task           docker.swarmkit.v1.Task

import { crc32 } from "node:zlib";
import { DecodeError, getCodec } from "@swarmkit/proto";
import { isPod } from "@swarmkit/spec/pods";
import { withoutCredentials } from "../../../core/agent/registry-credentials.ts";
import type { StoredTask } from "../../../core/agent/worker.ts";

const magic = Buffer.from("SKTJ", "latin1");
const version = 1;
/** The layout is the same. A release that would resume only a pod's main container refuses the record. */
const podVersion = 2;
const checksumOffset = 8;
const headerBytes = 12;
const codec = getCodec("Task");

export type DecodedRecord =
  | { readonly ok: true; readonly stored: StoredTask }
  | { readonly ok: false; readonly reason: string };

/** Encodes a task without its registry credentials. */
export function encodeJournalRecord({ task, isAssigned }: StoredTask): Uint8Array {
  const payload = codec.encode(withoutCredentials(task));
  const record = Buffer.alloc(headerBytes + payload.length);
  magic.copy(record);
  record[4] = isPod(task.spec) ? podVersion : version;
  record[5] = isAssigned ? 1 : 0;
  record.set(payload, headerBytes);
  record.writeUInt32LE(checksum(record), checksumOffset);
  return record;
}

/** Decodes a task, or returns the reason why the record is invalid. */
export function decodeJournalRecord(content: Uint8Array): DecodedRecord {
  const record = Buffer.from(content.buffer, content.byteOffset, content.length);
  if (record.length < headerBytes) return { ok: false, reason: "the file is truncated" };
  if (!record.subarray(0, magic.length).equals(magic)) {
    return { ok: false, reason: "the file is not a task record" };
  }
  if (record.readUInt32LE(checksumOffset) !== checksum(record)) {
    return { ok: false, reason: "checksum mismatch" };
  }
  if (record[4] !== version && record[4] !== podVersion) {
    return {
      ok: false,
      reason: `unsupported version ${record[4]} (this swarmd reads versions ${version} and ${podVersion})`,
    };
  }
  try {
    const task = codec.decode(record.subarray(headerBytes));
    return { ok: true, stored: { task, isAssigned: record[5] === 1 } };
  } catch (error) {
    if (error instanceof DecodeError) return { ok: false, reason: error.message };
    throw error;
  }
}

function checksum(record: Buffer): number {
  return crc32(record.subarray(headerBytes), crc32(record.subarray(4, checksumOffset)));
}
