// Decides when the leader checks each certificate's renewal information (RFC 9773, section 4.3). The schedule is not
// stored, because that would cost a Raft write per check. A new leader checks every certificate once.
import { backOffDelayMs } from "@swarmkit/spec";
import type { CertificateRecord } from "@swarmkit/spec/gateway";
import type { Millis } from "../lib/time.ts";
import type { RenewalInfo } from "./renewal-window.ts";

const minuteMs = 60_000;
/** The pause between two requests. A round of 5,000 certificates takes about an hour and a half. */
const gapMs: Millis = 1000;
const intervalMsMin: Millis = minuteMs;
const intervalMsDefault: Millis = 6 * 60 * minuteMs;
const intervalMsMax: Millis = 24 * 60 * minuteMs;

export type CheckResult =
  | {
      readonly kind: "answered";
      readonly info: RenewalInfo;
      readonly retryAfterMs?: Millis | undefined;
    }
  /** The CA has no usable answer for this certificate. */
  | { readonly kind: "refused"; readonly reason: string }
  /** The CA is unreachable or busy, which affects every certificate. */
  | { readonly kind: "outage"; readonly reason: string; readonly retryAfterMs?: Millis | undefined }
  /** The CA does not offer renewal information. */
  | { readonly kind: "unsupported" };

export interface Check {
  readonly certificate: CertificateRecord;
  /** May be in the past. */
  readonly at: Millis;
}

interface Entry extends Check {
  /** The outages in a row that this certificate's checks have met. */
  readonly outages: number;
}

export class RenewalSchedule {
  /** By fingerprint. */
  #entries = new Map<string, Entry>();
  #pausedUntil: Millis = 0;
  /** Cached, because the deadline is read after every commit. */
  #first: Entry | undefined;

  /** Replaces the certificates. A new one is due at once. */
  watch(certificates: readonly CertificateRecord[]): void {
    const known = this.#entries;
    this.#first = undefined;
    this.#entries = new Map(
      certificates.map((certificate) => [
        certificate.fingerprint,
        known.get(certificate.fingerprint) ?? { certificate, at: 0, outages: 0 },
      ]),
    );
  }

  /** Returns the check that is due first. */
  next(): Check | undefined {
    if (this.#first === undefined) {
      for (const entry of this.#entries.values())
        if (this.#first === undefined || entry.at < this.#first.at) this.#first = entry;
    }
    const first = this.#first;
    return first && { certificate: first.certificate, at: Math.max(first.at, this.#pausedUntil) };
  }

  record(certificate: CertificateRecord, result: CheckResult, now: Millis): void {
    const entry = this.#entries.get(certificate.fingerprint);
    const { delayMs, pauseMs } = findDelays(result, entry?.outages ?? 0);
    this.#pausedUntil = now + pauseMs;
    this.#first = undefined;
    if (entry === undefined) return;
    const outages = result.kind === "outage" ? entry.outages + 1 : 0;
    this.#entries.set(certificate.fingerprint, { certificate, at: now + delayMs, outages });
  }
}

/** `delayMs` applies to the checked certificate, and `pauseMs` to all. */
function findDelays(
  result: CheckResult,
  outages: number,
): { readonly delayMs: Millis; readonly pauseMs: Millis } {
  const limit = (spanMs: Millis): Millis =>
    Math.min(Math.max(spanMs, intervalMsMin), intervalMsMax);
  switch (result.kind) {
    case "answered":
      return { delayMs: limit(result.retryAfterMs ?? intervalMsDefault), pauseMs: gapMs };
    case "refused":
      return { delayMs: intervalMsDefault, pauseMs: gapMs };
    case "outage": {
      const delayMs = backOffDelayMs({ firstMs: intervalMsMin, maxMs: intervalMsDefault }, outages);
      return { delayMs, pauseMs: limit(result.retryAfterMs ?? 0) };
    }
    case "unsupported":
      return { delayMs: intervalMsDefault, pauseMs: intervalMsDefault };
  }
}
