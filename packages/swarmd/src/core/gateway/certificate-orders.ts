// Orders and renews the gateway's certificates. Reads routes and the gateway's tasks, and writes the certificate
// records. It has no deadline until the swarm has an ACME account or a route.
import { certificateKey, certificateRecords } from "@swarmkit/spec/gateway";
import { assert } from "../lib/assert.ts";
import { isEqual } from "../lib/equal.ts";
import { earliest, type Millis } from "../lib/time.ts";
import { isDrill } from "../records/drill.ts";
import { readInternalSecret, removeInternalSecret } from "../records/internal-secrets.ts";
import { findResource } from "../records/records.ts";
import type { JobPlanner, JobWorld } from "../store/job-planner.ts";
import type { Batch, Commit, StoreEvent } from "../store/types.ts";
import type {
  AcmeAccount,
  CertificateJob,
  CertificateResult,
  CheckJob,
  CleanupJob,
  OrderJob,
  OrderResult,
} from "./certificate-jobs.ts";
import { accountKeySecret, deleteCertificate, findAcme, readKeyPair } from "./certificate-store.ts";
import {
  CleanupSchedule,
  type DnsChallenge,
  isChallengeEvent,
  listChallenges,
  putChallenge,
} from "./dns-challenges.ts";
import { findProviderName, readDnsProvider } from "./dns-settings.ts";
import { concernsGateway } from "./gateway-feed.ts";
import {
  beginAttempt,
  findOrder,
  recordFailure,
  recordLeftover,
  recordOrder,
  recordSuccess,
} from "./order-steps.ts";
import { mustSpareHost, planOrders } from "./plan-orders.ts";
import { type CheckResult, RenewalSchedule } from "./renewal-schedule.ts";
import { findPredecessor, recordRenewalInfo } from "./renewal-window.ts";

const ordersMax = 4;
/** Groups the commits of a deployment into one plan. */
const gatherMs: Millis = 100;
/** Expiry is in wall-clock time, which can jump while a timer waits. */
const sleepMsMax: Millis = 10 * 60_000;

export interface CertificateOrdersOptions {
  readonly wallNow: () => Millis;
  /** Returns a new private key in PEM format. */
  readonly createKey: () => string;
}

export class CertificateOrders implements JobPlanner<CertificateJob, CertificateResult> {
  readonly #options: CertificateOrdersOptions;
  /** The hosts whose order is in progress. */
  readonly #hosts = new Set<string>();
  /** Jobs that wait for the previous step's commit, so that the next leader can continue whatever they start. */
  readonly #held = new Set<OrderJob>();
  #account: AcmeAccount | undefined;
  #planAt: Millis | undefined;
  /** The schedule holds for one revision of the ACME settings. */
  #checks = { revision: 0, schedule: new RenewalSchedule() };
  #isChecking = false;
  readonly #cleanups = new CleanupSchedule();
  /** The challenge whose record is being deleted. Its host's next order waits, because it may set the same value. */
  #deleting: DnsChallenge | undefined;

  constructor(options: CertificateOrdersOptions) {
    this.#options = options;
  }

  concerns(event: StoreEvent): boolean {
    return concernsGateway(event) || isChallengeEvent(event);
  }

  start({ now, store }: JobWorld): readonly CertificateJob[] {
    if (findAcme(store).thumbprint !== "") this.#planAt = now;
    return [];
  }

  handle(_commit: Commit, world: JobWorld): readonly CertificateJob[] {
    this.#planAt = earliest([this.#planAt, world.now + gatherMs]);
    const jobs = [...this.#held].filter((job) => isCommitted(job, world));
    for (const job of jobs) this.#held.delete(job);
    return jobs;
  }

  tick({ now, store }: JobWorld): readonly CertificateJob[] {
    if ((this.#planAt ?? Infinity) > now) return this.#startCheck(store, now);
    // Orders come first, so that a new leader does not delete the record of an order that it continues.
    this.#plan(store, now);
    return [...this.#startCleanup(store, now), ...this.#startCheck(store, now)];
  }

  finished(job: CertificateJob, result: CertificateResult, world: JobWorld): readonly never[] {
    if (job.kind === "check") this.#recordCheck(job, result as CheckResult, world);
    else if (job.kind === "cleanup") this.#recordCleanup(job, result.kind === "deleted", world);
    else this.#recordStep(job, result as OrderResult, world.store);
    return [];
  }

  nextDeadline(): Millis | undefined {
    const checkAt = this.#isChecking ? undefined : this.#checks.schedule.next()?.at;
    return earliest([this.#planAt, checkAt]);
  }

  #startCleanup(store: Batch, now: Millis): readonly CleanupJob[] {
    // A drill's records belong to production.
    if (this.#deleting !== undefined || isDrill(store)) return [];
    const next = this.#cleanups.next(
      listChallenges(store).filter(({ host }) => !this.#hosts.has(host)),
    );
    if (next === undefined || now < next.at) {
      this.#planAt = earliest([this.#planAt, next?.at]);
      return [];
    }
    const { challenge } = next;
    const [old, current] = [challenge.provider, readDnsProvider(store)];
    const isSuccessor = current.provider === old.provider && !isEqual(current, old);
    this.#deleting = challenge;
    return [{ kind: "cleanup", challenge, successor: isSuccessor ? current : undefined }];
  }

  #startCheck(store: Batch, now: Millis): readonly CheckJob[] {
    const check = this.#checks.schedule.next();
    if (this.#isChecking || check === undefined || now < check.at) return [];
    this.#isChecking = true;
    const { certificate } = check;
    const chainPem = readKeyPair(store, certificateKey(certificate))?.chainPem;
    return [{ kind: "check", acme: findAcme(store), certificate, chainPem }];
  }

  #plan(store: Batch, now: Millis): void {
    const wallNow = this.#options.wallNow();
    const { dueHosts, nextAt, obsoleteKeys, renewable } = planOrders(store, wallNow);
    const acme = findAcme(store);
    const { revision } = acme;
    if (this.#checks.revision !== revision)
      this.#checks = { revision, schedule: new RenewalSchedule() };
    this.#checks.schedule.watch(renewable);
    for (const key of obsoleteKeys) store.update((tx) => deleteCertificate(tx, key));
    // A drill cannot pass a challenge, and its failures would count against production's rate limits.
    const isIdle = (host: string): boolean =>
      !this.#hosts.has(host) && host !== this.#deleting?.host;
    const waiting = isDrill(store) ? [] : dueHosts.filter(isIdle);
    for (const host of waiting.slice(0, ordersMax - this.#hosts.size)) {
      if (this.#hosts.size === 0 || this.#account?.acme.revision !== revision)
        this.#account = { acme, keyPem: readInternalSecret(store, accountKeySecret) ?? "" };
      this.#begin(host, this.#account, store);
    }
    this.#planAt = nextAt === undefined ? undefined : now + Math.min(nextAt - wallNow, sleepMsMax);
  }

  #begin(host: string, account: AcmeAccount, store: Batch): void {
    const { createKey, wallNow } = this.#options;
    const predecessorPem = findPredecessor(store, host);
    const provider = findProviderName(account.acme, host) ? readDnsProvider(store) : undefined;
    const sparesHost = mustSpareHost(findOrder(store, host), account.acme, wallNow());
    this.#hosts.add(host);
    store.update((tx) => {
      const attempt = beginAttempt(tx, host, { now: wallNow(), newKeyPem: createKey() });
      this.#held.add({
        kind: "order",
        host,
        account,
        predecessorPem,
        provider,
        sparesHost,
        ...attempt,
      });
    });
  }

  /** The commit of each write triggers the next step or plan. */
  #recordStep(job: OrderJob, result: OrderResult, store: Batch): void {
    const { account, host, provider } = job;
    const { directoryUrl, revision } = account.acme;
    const now = this.#options.wallNow();
    if (result.kind === "challenged") {
      assert(provider !== undefined, "only an order with a DNS provider has a TXT record");
      store.update((tx) => {
        const challenge = putChallenge(tx, { ...result.record, host, provider }, { now, revision });
        this.#cleanups.forget(challenge.id);
        this.#held.add({ ...job, challenge });
      });
      return;
    }
    const dnsProvider = provider?.provider ?? "";
    store.update((tx) => {
      if (result.kind === "created") recordOrder(tx, host, result.orderUrl);
      else if (result.kind === "failed") recordFailure(tx, host, result.failure, now);
      else
        recordSuccess(tx, host, {
          certificate: result.certificate,
          directoryUrl,
          dnsProvider,
          now,
          wasHidden: result.wasHidden,
        });
    });
    if (result.kind === "created") this.#held.add({ ...job, orderUrl: result.orderUrl });
    else this.#hosts.delete(host);
  }

  #recordCleanup({ challenge }: CleanupJob, isDeleted: boolean, { now, store }: JobWorld): void {
    this.#deleting = undefined;
    this.#planAt = now;
    recordLeftover(store, challenge, isDeleted);
    if (isDeleted || challenge.expiresAt <= this.#options.wallNow()) {
      this.#cleanups.forget(challenge.id);
      store.update((tx) => removeInternalSecret(tx, challenge.id));
    } else this.#cleanups.postpone(challenge.id, now);
  }

  #recordCheck({ acme, certificate }: CheckJob, result: CheckResult, world: JobWorld): void {
    const { revision, schedule } = this.#checks;
    const { wallNow } = this.#options;
    this.#isChecking = false;
    if (acme.revision === revision) schedule.record(certificate, result, world.now);
    if (result.kind === "answered")
      world.store.update((tx) => recordRenewalInfo(tx, certificate, result.info, wallNow()));
  }
}

function isCommitted({ challenge, host }: OrderJob, { committed, store }: JobWorld): boolean {
  if (challenge !== undefined) return committed.get("secret", challenge.id) !== undefined;
  const key = certificateKey({ name: host, isUploaded: false });
  const [old, latest] = [committed, store].map((view) =>
    findResource(view, certificateRecords, key),
  );
  return old?.meta.version.index === latest?.meta.version.index;
}
