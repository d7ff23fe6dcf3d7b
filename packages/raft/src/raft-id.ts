import { assert } from "./errors.ts";

/** A member ID: a decimal uint64 without leading zeros. "" and "0" mean no member and are not valid IDs. */
export type RaftId = string;

const raftIdPattern = /^[1-9][0-9]{0,19}$/;
const raftIdMax = "18446744073709551615";

/** Reports whether `text` is a valid member ID. */
export function isRaftId(text: string): boolean {
  return raftIdPattern.test(text) && (text.length < 20 || text <= raftIdMax);
}

/** Asserts that `id` is valid. */
export function assertRaftId(id: RaftId): void {
  assert(isRaftId(id), `invalid raft ID: "${id}"`);
}

/** Compares IDs numerically without parsing them: by length first, then lexicographically. */
export function compareRaftIds(left: RaftId, right: RaftId): number {
  if (left.length !== right.length) return left.length - right.length;
  if (left === right) return 0;
  return left < right ? -1 : 1;
}

/** Sorts IDs numerically and removes duplicates. */
export function sortRaftIds(ids: Iterable<RaftId>): readonly RaftId[] {
  return [...new Set(ids)].sort(compareRaftIds);
}
