// Decides which peers' tasks this node keeps out of its balancers. Managers take 15 seconds to notice a lost node, and
// never notice one whose link fails for a few seconds at a time.
import { backOffDelayMs } from "@swarmkit/spec";
import type { Millis } from "../lib/time.ts";

/** How long a peer must answer before it is used again. The time doubles with each failure. */
const holds = { firstMs: 10_000, maxMs: 60_000 };
/** A peer that has answered for this long starts with the first hold again. */
const memoryMs: Millis = 300_000;

interface Peer {
  readonly failures: number;
  /** Infinite while the peer is silent. */
  readonly usableAt: Millis;
}

export class AvoidedPeers {
  /** Only the peers that have ever answered. Another one may not have heard of this node yet. */
  readonly #peers = new Map<string, Peer>();

  /** Takes whether each peer has answered, by node ID, and returns the IDs to avoid. */
  note(answers: ReadonlyMap<string, boolean>, now: Millis): readonly string[] {
    for (const id of this.#peers.keys()) if (!answers.has(id)) this.#peers.delete(id);
    for (const [id, hasAnswered] of answers) {
      const peer = this.#peers.get(id);
      if (peer !== undefined) this.#peers.set(id, advance(peer, hasAnswered, now));
      else if (hasAnswered) this.#peers.set(id, { failures: 0, usableAt: now });
    }
    return [...this.#peers].flatMap(([id, { usableAt }]) => (usableAt > now ? [id] : []));
  }
}

function advance(peer: Peer, hasAnswered: boolean, now: Millis): Peer {
  const { failures, usableAt } = peer;
  if (hasAnswered === Number.isFinite(usableAt)) return peer;
  if (hasAnswered) return { failures, usableAt: now + backOffDelayMs(holds, failures - 1) };
  return { failures: now > usableAt + memoryMs ? 1 : failures + 1, usableAt: Infinity };
}
