// Asks the CA when to renew each certificate, one request at a time, for one period of leadership.
import {
  type AcmeRecord,
  type CertificateRecord,
  certificateKey,
  renewalTime,
} from "@swarmkit/spec/gateway";
import { findAcme, readKeyPair } from "../../../core/gateway/certificate-store.ts";
import { quoteMessage } from "../../../core/gateway/explain-failure.ts";
import { type CheckResult, RenewalSchedule } from "../../../core/gateway/renewal-schedule.ts";
import {
  applyRenewalInfo,
  type RenewalInfo,
  recordRenewalInfo,
} from "../../../core/gateway/renewal-window.ts";
import { succeed } from "../../../core/lib/outcome.ts";
import type { Millis } from "../../../core/lib/time.ts";
import type { CancelTimer, Clock } from "../../base/clock.ts";
import type { Logger } from "../../base/log.ts";
import { messageOf } from "../../base/message-of.ts";
import { unwrap } from "../../base/refusal-error.ts";
import type { StoreClient } from "../store/store-client.ts";
import { AcmeError, readDirectory } from "./acme-http.ts";
import type { Environment } from "./outbound-proxy.ts";
import { certificateIdOf, fetchRenewalInfo } from "./renewal-info.ts";

const directoryAgeMsMax: Millis = 60 * 60_000;

export interface RenewalChecksOptions {
  readonly store: Pick<StoreClient, "view" | "write">;
  readonly clock: Clock;
  readonly log: Logger;
  readonly wallNow: () => Millis;
  readonly environment: Environment;
  readonly signal: AbortSignal;
}

/** What holds for one revision of the ACME settings. */
interface Authority {
  readonly acme: AcmeRecord;
  readonly schedule: RenewalSchedule;
  directory?: { readonly renewalInfo: string | undefined; readonly expiresAt: Millis };
}

export class RenewalChecks {
  readonly #options: RenewalChecksOptions;
  #authority: Authority | undefined;
  #isChecking = false;
  #cancelTimer: CancelTimer | undefined;

  constructor(options: RenewalChecksOptions) {
    this.#options = options;
    options.signal.addEventListener("abort", () => this.#cancelTimer?.());
  }

  /** Replaces the certificates to check. */
  watch(certificates: readonly CertificateRecord[]): void {
    const acme = findAcme(this.#options.store.view());
    if (this.#authority?.acme.revision !== acme.revision) {
      this.#authority = { acme, schedule: new RenewalSchedule() };
    }
    this.#authority.schedule.watch(certificates);
    this.#setTimer();
  }

  #setTimer(): void {
    const { clock, signal } = this.#options;
    const authority = this.#authority;
    this.#cancelTimer?.();
    if (authority === undefined || this.#isChecking || signal.aborted) return;
    const next = authority.schedule.next();
    this.#cancelTimer =
      next &&
      clock.setTimer(
        Math.max(next.at, clock.now()),
        () => void this.#check(authority, next.certificate),
      );
  }

  async #check(authority: Authority, certificate: CertificateRecord): Promise<void> {
    const { clock, log, signal } = this.#options;
    this.#isChecking = true;
    let result: CheckResult;
    try {
      result = await this.#fetch(authority, certificate);
      if (result.kind === "answered") await this.#store(certificate, result.info);
    } catch (error) {
      const retryAfterMs = error instanceof AcmeError ? error.failure.retryAfterMs : undefined;
      result = { kind: "outage", reason: messageOf(error), retryAfterMs };
    }
    if (signal.aborted) return;
    if ("reason" in result) {
      const fields = { host: certificate.name, reason: quoteMessage(result.reason) };
      log.warn("cannot check when to renew a certificate", fields);
    }
    authority.schedule.record(certificate, result, clock.now());
    this.#isChecking = false;
    this.#setTimer();
  }

  async #fetch(authority: Authority, certificate: CertificateRecord): Promise<CheckResult> {
    const { clock, environment, signal, store } = this.#options;
    const connection = { acme: authority.acme, environment, signal };
    if (authority.directory === undefined || authority.directory.expiresAt <= clock.now()) {
      const { renewalInfo } = await readDirectory(connection);
      authority.directory = { renewalInfo, expiresAt: clock.now() + directoryAgeMsMax };
    }
    const { renewalInfo } = authority.directory;
    if (renewalInfo === undefined) return { kind: "unsupported" };
    const id = certificateIdOf(readKeyPair(store.view(), certificateKey(certificate))?.chainPem);
    if (id !== undefined) return fetchRenewalInfo(connection, renewalInfo, id);
    return { kind: "refused", reason: "the certificate has no authority key identifier" };
  }

  async #store(certificate: CertificateRecord, info: RenewalInfo): Promise<void> {
    const { log, signal, store, wallNow } = this.#options;
    signal.throwIfAborted();
    // Even an empty transaction costs a round trip to the other managers.
    if (applyRenewalInfo(store.view(), certificate, info, wallNow()) === undefined) return;
    const record = unwrap(
      await store.write((tx) => succeed(recordRenewalInfo(tx, certificate, info, wallNow()))),
    );
    if (record === undefined) return;
    log.info("the CA suggested when to renew a certificate", {
      host: certificate.name,
      renewal: new Date(record.renewAt || renewalTime(record)).toISOString(),
      ...(info.explanationUrl !== "" && { explanation: info.explanationUrl }),
    });
  }
}
