import type { RaftId } from "@swarmkit/raft";
import type { Prng } from "../../../core/lib/prng.ts";

/** Generates a random, nonzero 63-bit ID, as SwarmKit does. */
export function drawRaftId(prng: Prng): RaftId {
  const high = BigInt(Math.floor(prng() * 2 ** 31));
  const low = BigInt(Math.floor(prng() * 2 ** 32));
  return String((high << 32n) + low + 1n);
}

/** Formats a Raft ID as in SwarmKit's messages. */
export function describeMember(raftId: RaftId): string {
  return `member ${BigInt(raftId).toString(16)}`;
}
