// Decides when a node renews its certificate. The shell sends the request and reports the result.

import type { NodeRole } from "@swarmkit/proto/types";
import { backOffDelayMs } from "@swarmkit/spec";
import type { Prng } from "../lib/prng.ts";
import type { Millis } from "../lib/time.ts";

/** The certificate fields that the schedule depends on. */
export interface CertificateFacts {
  readonly role: NodeRole;
  readonly notBefore: Millis;
  readonly notAfter: Millis;
}

/** Renewals are spread over this part of the validity period, so that nodes do not all renew at once. */
const earliestShare = 0.5;
const latestShare = 0.8;
/** SwarmKit schedules in whole minutes, so very short-lived certificates get no jitter. */
const spreadMsMin: Millis = 60_000;

/** Triggers that arrive within this window are coalesced into one renewal. */
export const coalesceMs: Millis = 500;
/**
 * Minimum interval between age-based renewals. Certificates are backdated by an hour, so one with a one-hour expiry is
 * halfway through its validity when issued. A node whose clock is ahead would otherwise renew in a loop.
 */
export const renewalPauseMsMin: Millis = 60_000;
/** SwarmKit's backoff after a renewal that failed or did not return the expected role. */
export const renewalBackoffMsMin: Millis = 5000;
export const renewalBackoffMsMax: Millis = 3_600_000;
const retryDelays = { firstMs: renewalBackoffMsMin, maxMs: renewalBackoffMsMax, factor: 5 };

/** Returns a uniformly random time between 50% and 80% of the validity period (swarmkit ca/certificates.go). */
export function renewalTime({ notBefore, notAfter }: CertificateFacts, prng: Prng): Millis {
  const validityMs = notAfter - notBefore;
  const earliestMs = validityMs * earliestShare;
  const spreadMs = validityMs * (latestShare - earliestShare);
  return notBefore + earliestMs + (spreadMs < spreadMsMin ? 0 : prng() * spreadMs);
}

/** Schedules renewals: by certificate age, on demand, and repeatedly until the certificate has the expected role. */
export class RenewalSchedule {
  readonly #prng: Prng;
  #facts: CertificateFacts;
  #told: { readonly role: NodeRole; readonly isReady: boolean } | undefined;
  /** True if a renewal is due regardless of the certificate's age. */
  #isForced = false;
  #failures = 0;
  #renewAt: Millis;

  constructor(facts: CertificateFacts, options: { readonly prng: Prng }) {
    this.#prng = options.prng;
    this.#facts = facts;
    this.#renewAt = renewalTime(facts, this.#prng);
  }

  /**
   * Sets the role that the swarm expects this node to have. `isReady` means that the next certificate will have that
   * role; until then, renewals use the failure backoff. Repeated calls with the same values have no effect.
   */
  expectRole(role: NodeRole, isReady: boolean, now: Millis): void {
    const isKnown = this.#told?.role === role && this.#told.isReady === isReady;
    this.#told = { role, isReady };
    if (isKnown) return;
    if (!this.#lacksRole) this.#settle();
    else if (isReady) this.force(now);
    else this.#plan(now + renewalBackoffMsMin);
  }

  /** Schedules a renewal as soon as possible. */
  force(now: Millis): void {
    this.#isForced = true;
    this.#failures = 0;
    this.#plan(now + coalesceMs);
  }

  /** Records a newly issued certificate, whatever triggered the request. */
  issued(facts: CertificateFacts, now: Millis): void {
    const hasNewRole = facts.role !== this.#facts.role;
    this.#facts = facts;
    this.#isForced = false;
    if (!this.#lacksRole) {
      this.#settle();
      this.#renewAt = Math.max(this.#renewAt, now + renewalPauseMsMin);
    } else if (hasNewRole) {
      // The expected role changed again while the request was in flight.
      this.#failures = 0;
      this.#renewAt = now + coalesceMs;
    } else {
      this.#backOff(now);
    }
  }

  /** Records a failed renewal. */
  failed(now: Millis): void {
    this.#isForced = true;
    this.#backOff(now);
  }

  nextDeadline(): Millis {
    return this.#renewAt;
  }

  /**
   * Whether the current certificate lacks the expected role. A renewal in flight may still change the role either way.
   */
  get #lacksRole(): boolean {
    return this.#told !== undefined && this.#told.role !== this.#facts.role;
  }

  /** Returns to age-based renewal, unless a forced renewal or a role change is pending. */
  #settle(): void {
    if (this.#isForced || this.#lacksRole) return;
    this.#failures = 0;
    this.#renewAt = renewalTime(this.#facts, this.#prng);
  }

  #backOff(now: Millis): void {
    this.#renewAt = now + backOffDelayMs(retryDelays, this.#failures);
    this.#failures += 1;
  }

  /** Moves the renewal earlier, but never later. */
  #plan(at: Millis): void {
    this.#renewAt = Math.min(this.#renewAt, at);
  }
}
