/**
 * Encodes Raft's persistent values in raftpb format. This codec is handwritten for speed, because every entry passes
 * through it twice. A test checks that it matches the generic codec.
 */
import type { ConfState, Entry, EntryType, HardState } from "@swarmkit/raft";
import {
  readFields,
  readMessage,
  toBytes,
  toId,
  toNumber,
  WireError,
  type WireField,
  WireWriter,
} from "../../../base/wire.ts";

/** A snapshot's position, as stored in its log record. */
export interface SnapshotPosition {
  readonly index: number;
  readonly term: number;
  /** Absent at index 0 and in logs written by early versions. */
  readonly confState: ConfState | undefined;
}

/** Indexed by raftpb's enum values. */
const entryTypes: readonly EntryType[] = ["normal", "conf-change", "conf-change-v2"];

/** Encodes a raftpb.Entry, with `data` in its stored form. */
export function encodeEntry(entry: Entry, data: Uint8Array): Uint8Array {
  return new WireWriter(data.length + 40)
    .number(1, entryTypes.indexOf(entry.type))
    .number(2, entry.term)
    .number(3, entry.index)
    .bytes(4, data)
    .finish();
}

/** Returns the entry with `data` in its stored form. Throws a WireError. */
export function decodeEntry(bytes: Uint8Array): Entry {
  const readers = [toNumber, toNumber, toNumber, toBytes] as const;
  const [typeNumber = 0, term = 0, index = 0, data] = readMessage(bytes, "an entry", readers);
  const type = entryTypes[typeNumber];
  if (type === undefined) throw new WireError("an entry has an unknown type");
  if (data === undefined) throw new WireError("an entry has no data");
  if (index === 0) throw new WireError("an entry has no index");
  return { type, term, index, data };
}

/** Encodes a raftpb.HardState. */
export function encodeHardState(state: HardState): Uint8Array {
  return new WireWriter()
    .number(1, state.term)
    .id(2, state.vote ?? "0")
    .number(3, state.commit)
    .finish();
}

/** Decodes a raftpb.HardState. Throws a WireError. */
export function decodeHardState(bytes: Uint8Array): HardState {
  const readers = [toNumber, toId, toNumber] as const;
  const [term = 0, vote = "0", commit = 0] = readMessage(bytes, "a hard state", readers);
  return { term, vote: vote === "0" ? undefined : vote, commit };
}

/** Encodes a walpb.Snapshot. */
export function encodeSnapshotPosition(position: SnapshotPosition): Uint8Array {
  const writer = new WireWriter().number(1, position.index).number(2, position.term);
  if (position.confState !== undefined) writer.bytes(3, encodeConfState(position.confState));
  return writer.finish();
}

/** Decodes a walpb.Snapshot. Throws a WireError. */
export function decodeSnapshotPosition(bytes: Uint8Array): SnapshotPosition {
  const readers = [toNumber, toNumber, toConfState] as const;
  const [index = 0, term = 0, confState] = readMessage(bytes, "a snapshot record", readers);
  return { index, term, confState };
}

/** Encodes a raftpb.ConfState. */
export function encodeConfState(confState: ConfState): Uint8Array {
  const writer = new WireWriter();
  for (const [field, list] of confStateLists) {
    for (const id of confState[list] ?? []) writer.id(field, id);
  }
  return writer.number(5, confState.autoLeave === true ? 1 : 0).finish();
}

/** Decodes a raftpb.ConfState, omitting empty fields. Throws a WireError. */
export function decodeConfState(bytes: Uint8Array): ConfState {
  const lists: Partial<Record<ConfStateList, string[]>> = {};
  let autoLeave = false;
  for (const field of readFields(bytes)) {
    const list = confStateLists.get(field.field);
    if (list !== undefined) {
      lists[list] ??= [];
      lists[list].push(toId(field));
    } else if (field.field === 5) {
      autoLeave = toNumber(field) !== 0;
    } else {
      throw new WireError(`unknown field ${field.field} in a membership`);
    }
  }
  return { voters: [], ...lists, ...(autoLeave ? { autoLeave } : {}) };
}

export function toConfState(field: WireField): ConfState {
  return decodeConfState(toBytes(field));
}

type ConfStateList = "voters" | "learners" | "votersOutgoing" | "learnersNext";

/** The lists of a ConfState, by raftpb field number. */
const confStateLists: ReadonlyMap<number, ConfStateList> = new Map([
  [1, "voters"],
  [2, "learners"],
  [3, "votersOutgoing"],
  [4, "learnersNext"],
]);
