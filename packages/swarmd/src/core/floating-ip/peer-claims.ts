// What a candidate knows about the others from their heartbeats. Each heartbeat also repeats the claims that its sender
// has heard directly, so a third candidate bridges a cut between two.
import type { FloatingIpClaim, FloatingIpHeartbeat } from "@swarmkit/proto/types";
import type { Millis } from "../lib/time.ts";

export const heartbeatPort = 791;
export const heartbeatMs: Millis = 200;
/** Shorter than keepalived's wait for a silent holder, so that a dead holder's claim delays no failover. */
const freshMs: Millis = 1000;
/** Two heartbeats that only others have received. */
const bypassMs: Millis = 350;

export type Claim = Omit<FloatingIpClaim, "ageMs" | "$unknown">;

export interface Peer extends Claim {
  /** Whether heartbeats pass in both directions. */
  readonly isLinked: boolean;
}

interface Heard {
  claim: Claim;
  at: Millis;
  directAt: Millis;
  hearsUs: boolean;
}

export class PeerClaims {
  readonly #heard = new Map<string, Heard>();

  /** `peers` includes `own`, and bounds what is stored. */
  hear(
    from: string,
    { claims }: FloatingIpHeartbeat,
    { own, peers }: { readonly own: string; readonly peers: readonly string[] },
    now: Millis,
  ): void {
    if (!peers.includes(from)) return;
    for (const { ageMs, isHolder, priority, reachesRouter, source } of claims) {
      if (source === own || !peers.includes(source)) continue;
      const claim = { isHolder, priority, reachesRouter, source };
      const first = { claim, at: -Infinity, directAt: -Infinity, hearsUs: false };
      const heard = this.#heard.get(source) ?? first;
      this.#heard.set(source, heard);
      if (now - ageMs >= heard.at) Object.assign(heard, { claim, at: now - ageMs });
      if (source === from)
        Object.assign(heard, { directAt: now, hearsUs: claims.some((it) => it.source === own) });
    }
  }

  /** Returns the peers whose claims are fresh. */
  list(now: Millis): readonly Peer[] {
    for (const [source, { at }] of this.#heard) if (now - at >= freshMs) this.#heard.delete(source);
    return [...this.#heard.values()].map(({ at, claim, directAt, hearsUs }) => ({
      ...claim,
      isLinked: hearsUs && at - directAt < bypassMs,
    }));
  }

  toHeartbeat(own: Claim, now: Millis): FloatingIpHeartbeat {
    const direct = [...this.#heard.values()].filter(({ directAt }) => now - directAt < freshMs);
    // The age is that of the direct heartbeat, so two candidates cannot keep a claim fresh between them.
    const repeated = direct.map((it) => ({ ...it.claim, ageMs: Math.ceil(now - it.directAt) }));
    return { claims: [{ ...own, ageMs: 0 }, ...repeated] };
  }
}
