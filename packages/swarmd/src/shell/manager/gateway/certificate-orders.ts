// The swarm's only ACME client. It runs on the leader, and has no timer until a route exists.
import { createPrivateKey as readKey } from "node:crypto";
import type { AcmeRecord } from "@swarmkit/spec/gateway";
import {
  accountKeySecret,
  deleteCertificate,
  findAcme,
  type ParsedCertificate,
} from "../../../core/gateway/certificate-store.ts";
import { explainFailure } from "../../../core/gateway/explain-failure.ts";
import { concernsGateway } from "../../../core/gateway/gateway-feed.ts";
import {
  type Attempt,
  beginAttempt,
  recordFailure,
  recordOrder,
  recordSuccess,
} from "../../../core/gateway/order-steps.ts";
import { planOrders } from "../../../core/gateway/plan-orders.ts";
import { findPredecessor } from "../../../core/gateway/renewal-window.ts";
import { succeed } from "../../../core/lib/outcome.ts";
import type { Millis } from "../../../core/lib/time.ts";
import { readInternalSecret } from "../../../core/store/internal-secrets.ts";
import type { Commit, WriteTransaction } from "../../../core/store/types.ts";
import type { CancelTimer, Clock } from "../../base/clock.ts";
import type { Logger } from "../../base/log.ts";
import { RefusalError, unwrap } from "../../base/refusal-error.ts";
import { exportKey } from "../../tls/export-key.ts";
import { createPrivateKey } from "../../tls/x509.ts";
import type { StoreClient } from "../store/store-client.ts";
import { AcmeError } from "./acme-http.ts";
import { runOrder } from "./acme-order.ts";
import { AcmeSession } from "./acme-session.ts";
import type { Environment } from "./outbound-proxy.ts";
import { readCertificate } from "./read-certificate.ts";
import { RenewalChecks } from "./renewal-checks.ts";
import { certificateIdOf } from "./renewal-info.ts";

const ordersMax = 4;
/** Groups the commits of a deployment into one plan. */
const gatherMs: Millis = 100;
/** Expiry is in wall-clock time, which can jump while a timer waits. */
const sleepMsMax: Millis = 10 * 60_000;
const retryWriteMs: Millis = 5000;

export interface CertificateOrdersOptions {
  readonly store: Pick<StoreClient, "batch" | "view" | "write">;
  readonly clock: Clock;
  readonly log: Logger;
  readonly wallNow: () => Millis;
  /** Holds the proxy settings. */
  readonly environment: Environment;
}

/** The state of one period of leadership. */
interface Term {
  readonly stopping: AbortController;
  readonly hosts: Set<string>;
  readonly checks: RenewalChecks;
  /** Shared by the orders in progress. */
  session?: { readonly revision: number; readonly opened: Promise<AcmeSession> } | undefined;
}

export class CertificateOrders {
  readonly #options: CertificateOrdersOptions;
  #term: Term | undefined;
  #timer: { readonly at: Millis; readonly cancel: CancelTimer } | undefined;

  constructor(options: CertificateOrdersOptions) {
    this.#options = options;
  }

  start(): void {
    const stopping = new AbortController();
    const checks = new RenewalChecks({ ...this.#options, signal: stopping.signal });
    this.#term = { stopping, hosts: new Set(), checks };
    if (findAcme(this.#options.store.view()).thumbprint !== "") this.#planIn(0);
  }

  handle({ events }: Commit): void {
    if (events.some(concernsGateway)) this.#planIn(gatherMs);
  }

  stop(): void {
    this.#term?.stopping.abort();
    this.#term = undefined;
    this.#timer?.cancel();
    this.#timer = undefined;
  }

  #planIn(delayMs: Millis): void {
    const { clock } = this.#options;
    const term = this.#term;
    const at = clock.now() + Math.min(delayMs, sleepMsMax);
    if (term === undefined || (this.#timer !== undefined && this.#timer.at <= at)) return;
    this.#timer?.cancel();
    this.#timer = { at, cancel: clock.setTimer(at, () => this.#plan(term)) };
  }

  #plan(term: Term): void {
    const { store, wallNow } = this.#options;
    this.#timer = undefined;
    const now = wallNow();
    const { dueHosts, nextAt, obsoleteKeys, renewable } = planOrders(store.view(), now);
    term.checks.watch(renewable);
    if (obsoleteKeys.length > 0) {
      store.batch((batch) => {
        for (const key of obsoleteKeys) batch.update((tx) => deleteCertificate(tx, key));
      });
    }
    const waiting = dueHosts.filter((host) => !term.hosts.has(host));
    for (const host of waiting.slice(0, ordersMax - term.hosts.size)) void this.#run(term, host);
    if (nextAt !== undefined) this.#planIn(nextAt - now);
  }

  async #run(term: Term, host: string): Promise<void> {
    term.hosts.add(host);
    let delayMs = gatherMs;
    try {
      await this.#attempt(term, host);
    } catch (error) {
      if (term.stopping.signal.aborted) return;
      this.#options.log.warn("cannot record a certificate order", { host, reason: String(error) });
      delayMs = retryWriteMs;
    }
    term.hosts.delete(host);
    if (term.hosts.size === 0) term.session = undefined;
    this.#planIn(delayMs);
  }

  async #attempt(term: Term, host: string): Promise<void> {
    const { log, wallNow } = this.#options;
    const newKeyPem = exportKey(createPrivateKey());
    const { acme, attempt } = await this.#write(term, (tx) => ({
      acme: findAcme(tx),
      attempt: beginAttempt(tx, host, { now: wallNow(), newKeyPem }),
    }));
    try {
      const certificate = await this.#order(term, { acme, attempt, host });
      const { directoryUrl } = acme;
      await this.#write(term, (tx) =>
        recordSuccess(tx, host, { certificate, directoryUrl, now: wallNow() }),
      );
      log.info("obtained a certificate", {
        host,
        expires: new Date(certificate.notAfter).toISOString(),
      });
    } catch (error) {
      if (term.stopping.signal.aborted || error instanceof RefusalError) throw error;
      // Anything else is a response that does not follow the protocol.
      const failure =
        error instanceof AcmeError ? error.failure : { type: "malformed", detail: String(error) };
      log.warn("cannot obtain a certificate", { host, reason: explainFailure(host, failure) });
      await this.#write(term, (tx) => recordFailure(tx, host, failure, wallNow()));
    }
  }

  async #order(
    term: Term,
    order: { readonly acme: AcmeRecord; readonly attempt: Attempt; readonly host: string },
  ): Promise<ParsedCertificate> {
    const { clock, environment, store, wallNow } = this.#options;
    const { acme, attempt, host } = order;
    const { signal } = term.stopping;
    if (term.session?.revision !== acme.revision) {
      const accountKey = readKey(readInternalSecret(store.view(), accountKeySecret) ?? "");
      const opened = AcmeSession.open({ acme, accountKey, environment, signal });
      term.session = { revision: acme.revision, opened };
    }
    const session = await term.session.opened;
    const ordered = (url: string): Promise<void> =>
      this.#write(term, (tx) => recordOrder(tx, host, url));
    const replaces = certificateIdOf(findPredecessor(store.view(), host));
    const chainPem = await runOrder({
      ...attempt,
      session,
      host,
      replaces,
      clock,
      signal,
      ordered,
    });
    const read = readCertificate({ chainPem, keyPem: attempt.keyPem }, wallNow());
    if (!read.ok) throw new AcmeError({ type: "badCertificate", detail: read.message });
    return read.value.certificate;
  }

  async #write<T>({ stopping }: Term, change: (tx: WriteTransaction) => T): Promise<T> {
    stopping.signal.throwIfAborted();
    return unwrap(await this.#options.store.write((tx) => succeed(change(tx))));
  }
}
