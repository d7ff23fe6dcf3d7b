// Decides when each peer is challenged (see `sender-rules.ts`). Answers are seen only by the kernel, so challenges repeat.
import type { Millis } from "../lib/time.ts";
import { roundMs } from "./reachability.ts";

/** A new peer answers once it has set up its side of the network, so its first challenges are close together. */
const intervalMsMin: Millis = 100;
/** How soon a peer's new source address is accepted. */
const intervalMs: Millis = 5000;
/** Large swarms stretch the interval to keep to this rate. */
const challengesPerSecond = 20;
const burstMax = 100;

export function challengeIntervalMs(peerCount: number): Millis {
  return Math.max(intervalMs, (1000 * peerCount) / challengesPerSecond);
}

export class ChallengeSchedule {
  #peers = new Map<string, { readonly since: Millis; dueAt: Millis }>();
  readonly #origin: Millis;

  /** `origin` is when the rounds of path probes begin. Challenges that are not urgent share their wakeups. */
  constructor(origin: Millis = 0) {
    this.#origin = origin;
  }

  /** Sets the keys of the current peers. */
  setPeers(keys: Iterable<string>, now: Millis): void {
    const known = this.#peers;
    this.#peers = new Map(
      [...keys].map((key) => [key, known.get(key) ?? { since: now, dueAt: now }]),
    );
  }

  /** Returns the peers to challenge now, the longest overdue first. */
  takeDue(now: Millis): readonly string[] {
    const intervalMsMax = challengeIntervalMs(this.#peers.size);
    const due = [...this.#peers]
      .filter(([, { dueAt }]) => dueAt <= now)
      .sort(([, left], [, right]) => left.dueAt - right.dueAt)
      .slice(0, burstMax);
    for (const [, peer] of due) {
      const waitMs = Math.min(Math.max((now - peer.since) / 2, intervalMsMin), intervalMsMax);
      const earlyMs = waitMs < intervalMs ? 0 : (now + waitMs - this.#origin) % roundMs;
      peer.dueAt = now + waitMs - earlyMs;
    }
    return due.map(([key]) => key);
  }

  /** When to call `takeDue` again, after it was called at `now`. */
  nextDeadline(now: Millis): Millis | undefined {
    if (this.#peers.size === 0) return undefined;
    const first = [...this.#peers.values()].reduce(
      (at, { dueAt }) => Math.min(at, dueAt),
      Infinity,
    );
    return Math.max(first, now + intervalMsMin);
  }
}
