// The swarm's only ACME client. It runs on the leader, and performs the jobs of core/gateway/certificate-orders.ts.
import { createPrivateKey } from "node:crypto";
import { renewalTime } from "@swarmkit/spec/gateway";
import type {
  AcmeAccount,
  CertificateJob,
  CertificateResult,
  CheckJob,
  CleanupJob,
  CleanupResult,
  OrderJob,
  OrderResult,
} from "../../../core/gateway/certificate-jobs.ts";
import { findAcme } from "../../../core/gateway/certificate-store.ts";
import { explainFailure, quoteMessage } from "../../../core/gateway/explain-failure.ts";
import type { CheckResult } from "../../../core/gateway/renewal-schedule.ts";
import { applyRenewalInfo } from "../../../core/gateway/renewal-window.ts";
import type { Millis } from "../../../core/lib/time.ts";
import type { Clock } from "../../base/clock.ts";
import type { Logger } from "../../base/log.ts";
import { messageOf } from "../../base/message-of.ts";
import type { StoreClient } from "../store/store-client.ts";
import { AcmeError, readDirectory } from "./acme-http.ts";
import { completeOrder, createOrder, findTxtValue } from "./acme-order.ts";
import { AcmeSession } from "./acme-session.ts";
import { DnsLookup } from "./dns-lookup.ts";
import type { DnsProviders } from "./dns-providers.ts";
import type { Environment } from "./outbound-proxy.ts";
import { readCertificate } from "./read-certificate.ts";
import { certificateIdOf, fetchRenewalInfo } from "./renewal-info.ts";

const directoryAgeMsMax: Millis = 60 * 60_000;

export interface AcmeClientOptions {
  readonly store: Pick<StoreClient, "view">;
  readonly clock: Clock;
  readonly log: Logger;
  readonly wallNow: () => Millis;
  /** Holds the proxy settings. */
  readonly environment: Environment;
  readonly dnsProviders: Pick<DnsProviders, "call">;
}

export class AcmeClient {
  readonly #options: AcmeClientOptions;
  readonly #sessions = new WeakMap<AcmeAccount, Promise<AcmeSession>>();
  #directory: { revision: number; renewalInfo: string | undefined; expiresAt: Millis } | undefined;

  constructor(options: AcmeClientOptions) {
    this.#options = options;
  }

  perform(job: CertificateJob, signal: AbortSignal): Promise<CertificateResult> {
    if (job.kind === "check") return this.#check(job, signal);
    if (job.kind === "cleanup") return this.#cleanUp(job, signal);
    return this.#order(job, signal).catch((error: unknown) => {
      // Anything else is a response that does not follow the protocol.
      const failure =
        error instanceof AcmeError ? error.failure : { type: "malformed", detail: String(error) };
      const fields = { host: job.host, reason: explainFailure(job.host, failure) };
      if (!signal.aborted) this.#options.log.warn("cannot obtain a certificate", fields);
      return { kind: "failed", failure };
    });
  }

  async #order(job: OrderJob, signal: AbortSignal): Promise<OrderResult> {
    const { clock, dnsProviders, environment, log, store, wallNow } = this.#options;
    const { account, challenge, host, keyPem, orderUrl, provider } = job;
    const accountKey = createPrivateKey(account.keyPem);
    const opened =
      this.#sessions.get(account) ??
      AcmeSession.open({ acme: account.acme, accountKey, environment, signal });
    this.#sessions.set(account, opened);
    const session = await opened;
    if (orderUrl === "") {
      if (provider && job.sparesHost && (await new DnsLookup(provider.resolvers).mayHideHost(host)))
        throw new AcmeError({ type: "dnsWildcard", detail: "only a wildcard record covers it" });
      const replaces = certificateIdOf(job.predecessorPem);
      return { kind: "created", orderUrl: await createOrder(session, host, replaces) };
    }
    let wasHidden = false;
    if (provider !== undefined) {
      const lookup = new DnsLookup(provider.resolvers);
      if (challenge === undefined) {
        const value = await findTxtValue(session, orderUrl, account.acme.thumbprint);
        return { kind: "challenged", record: { ...(await lookup.locate(host)), value } };
      }
      await dnsProviders.call("present", provider, challenge, signal);
      log.info("set a challenge's DNS record", { host, record: challenge.name });
      const { timeoutMs } = provider;
      const isOutdated = (): boolean => findAcme(store.view()).revision > account.acme.revision;
      await lookup.waitUntilServed(challenge, { clock, isOutdated, signal, timeoutMs });
      // Finishing the order ends the outage as soon as giving up would, and needs no second attempt.
      wasHidden = await lookup.hidesHost(challenge, host);
    }
    const challengeType = provider === undefined ? "http-01" : "dns-01";
    const chainPem = await completeOrder({
      orderUrl,
      keyPem,
      session,
      host,
      challengeType,
      clock,
      signal,
    });
    const read = readCertificate({ chainPem, keyPem }, wallNow());
    if (!read.ok) throw new AcmeError({ type: "badCertificate", detail: read.message });
    const { certificate } = read.value;
    const expires = new Date(certificate.notAfter).toISOString();
    log.info("obtained a certificate", { host, expires });
    return { kind: "issued", certificate, ...(wasHidden && { wasHidden }) };
  }

  async #cleanUp(
    { challenge, successor }: CleanupJob,
    signal: AbortSignal,
  ): Promise<CleanupResult> {
    const { dnsProviders, log } = this.#options;
    const fields = { host: challenge.host, record: challenge.name };
    try {
      await dnsProviders
        .call("cleanup", challenge.provider, challenge, signal)
        .catch((error: unknown) => {
          if (successor === undefined) throw error;
          return dnsProviders.call("cleanup", successor, challenge, signal);
        });
      log.info("deleted a challenge's DNS record", fields);
      return { kind: "deleted" };
    } catch (error) {
      if (signal.aborted) return { kind: "kept" };
      // Wrong credentials can neither set nor delete a record.
      if (await new DnsLookup(challenge.provider.resolvers).isAbsent(challenge))
        return { kind: "deleted" };
      const reason = quoteMessage(messageOf(error));
      log.warn("cannot delete a challenge's DNS record", { ...fields, reason });
      return { kind: "kept" };
    }
  }

  async #check(job: CheckJob, signal: AbortSignal): Promise<CheckResult> {
    const { log, store, wallNow } = this.#options;
    const host = job.certificate.name;
    const result = await this.#fetch(job, signal).catch((error: unknown): CheckResult => {
      const retryAfterMs = error instanceof AcmeError ? error.failure.retryAfterMs : undefined;
      return { kind: "outage", reason: messageOf(error), retryAfterMs };
    });
    if ("reason" in result && !signal.aborted) {
      const reason = quoteMessage(result.reason);
      log.warn("cannot check when to renew a certificate", { host, reason });
    }
    const record =
      "info" in result && applyRenewalInfo(store.view(), job.certificate, result.info, wallNow());
    if (record) {
      log.info("the CA suggested when to renew a certificate", {
        host,
        renewal: new Date(record.renewAt || renewalTime(record)).toISOString(),
        ...(record.explanationUrl !== "" && { explanation: record.explanationUrl }),
      });
    }
    return result;
  }

  async #fetch({ acme, chainPem }: CheckJob, signal: AbortSignal): Promise<CheckResult> {
    const { clock, environment } = this.#options;
    const { revision } = acme;
    const connection = { acme, environment, signal };
    if (this.#directory?.revision !== revision || this.#directory.expiresAt <= clock.now()) {
      const { renewalInfo } = await readDirectory(connection);
      this.#directory = { revision, renewalInfo, expiresAt: clock.now() + directoryAgeMsMax };
    }
    const { renewalInfo } = this.#directory;
    if (renewalInfo === undefined) return { kind: "unsupported" };
    const id = certificateIdOf(chainPem);
    if (id !== undefined) return fetchRenewalInfo(connection, renewalInfo, id);
    return { kind: "refused", reason: "the certificate has no authority key identifier" };
  }
}
