// A simulated ACME server. It holds the actual orders, and reports a violation if it issues a duplicate certificate.
import type {
  CertificateJob,
  CertificateResult,
  CheckJob,
  OrderJob,
} from "../../../packages/swarmd/src/core/gateway/certificate-jobs.ts";
import type { ParsedCertificate } from "../../../packages/swarmd/src/core/gateway/certificate-store.ts";
import type { EventTarget } from "../engine/event-queue.ts";
import { hashText, type Random } from "../engine/random.ts";
import { Violation, type World } from "../engine/world.ts";
import type { JobRun } from "./job-host.ts";

const lifetimeMs = 60 * 60_000;
/** Renewal is due after two thirds of the lifetime. The difference allows for the managers' wrong clocks. */
const freshMs = lifetimeMs / 2;
const requestMsMax = 300;
const responseMsMax = 1500;

interface Order {
  readonly host: string;
  /** The host's count of excuses when the order was created. */
  readonly excuses: number;
  isInvalid: boolean;
  isRecalled: boolean;
  certificate: ParsedCertificate | undefined;
}

export class Authority implements EventTarget {
  readonly name = "authority";
  readonly epoch = 0;
  readonly pausedUntilMs = 0;
  /** The probability of each kind of trouble: an outage, a rate limit, a failed validation or a recall. */
  troubleShare = 0;
  readonly #world: World;
  readonly #random: Random;
  readonly #now: () => number;
  /** By URL, which is also the chain of the order's certificate. */
  readonly #orders = new Map<string, Order>();
  readonly #excuses = new Map<string, number>();

  constructor(world: World, random: Random, now: () => number) {
    this.#world = world;
    this.#random = random;
    this.#now = now;
  }

  /** Notes that the user has done something that justifies another certificate for the host. */
  excuse(host: string): void {
    this.#excuses.set(host, (this.#excuses.get(host) ?? 0) + 1);
  }

  /** Whether this server issued the chain for this host and key, and it has not expired. */
  isValid(host: string, { chainPem, keyPem }: { chainPem: string; keyPem: string }): boolean {
    const certificate = this.#orders.get(chainPem)?.certificate;
    return (
      certificate?.hosts === host &&
      certificate.keyPem === keyPem &&
      this.#now() < certificate.notAfter
    );
  }

  /** A request arrives even if its sender has stepped down or crashed in the meantime. */
  ask(job: CertificateJob, run: JobRun<CertificateResult>): void {
    this.#world.post(this.#random.between(1, requestMsMax), this, job.kind, job, run);
  }

  handle(_kind: string, first: unknown, second: unknown): boolean {
    const job = first as CertificateJob;
    if (job.kind === "cleanup") throw new Violation("one order", "HTTP-01 sets no DNS record");
    const result = job.kind === "check" ? this.#check(job) : this.#order(job);
    (second as JobRun<CertificateResult>).finish(
      this.#random.between(1, responseMsMax),
      () => result,
    );
    return true;
  }

  /** An outage may lose the request or only its response. */
  #order(job: OrderJob): CertificateResult {
    if (this.#hasTrouble()) return failure("unreachable");
    const result = job.orderUrl === "" ? this.#create(job.host) : this.#complete(job);
    return this.#hasTrouble() ? failure("unreachable") : result;
  }

  #create(host: string): CertificateResult {
    if (this.#hasTrouble()) return failure("rateLimited");
    const orderUrl = `https://ca.test/order/${this.#orders.size + 1}`;
    const excuses = this.#excuses.get(host) ?? 0;
    const isInvalid = this.#hasTrouble();
    this.#orders.set(orderUrl, {
      host,
      excuses,
      isInvalid,
      isRecalled: false,
      certificate: undefined,
    });
    return { kind: "created", orderUrl };
  }

  #complete({ host, keyPem, orderUrl }: OrderJob): CertificateResult {
    const order = this.#orders.get(orderUrl);
    if (order?.host !== host) throw new Violation("one order", `${orderUrl} is not for ${host}`);
    if (order.isInvalid) return failure("connection");
    order.certificate ??= this.#issue(order, orderUrl, keyPem);
    if (order.certificate.keyPem !== keyPem)
      throw new Violation("one order", `${orderUrl} is continued with another key`);
    return { kind: "issued", certificate: order.certificate };
  }

  #issue({ host }: Order, url: string, keyPem: string): ParsedCertificate {
    const now = Math.floor(this.#now());
    for (const [otherUrl, other] of this.#orders) {
      const isFresh = other.host === host && now < (other.certificate?.notBefore ?? 0) + freshMs;
      if (isFresh && !other.isRecalled && other.excuses === (this.#excuses.get(host) ?? 0))
        throw new Violation("one order", `${url} for ${host} duplicates ${otherUrl}`);
    }
    const fingerprint = hashText(url).toString(16).padStart(8, "0");
    return {
      chainPem: url,
      keyPem,
      fingerprint,
      chainDigest: fingerprint,
      hosts: host,
      issuer: this.name,
      notBefore: now,
      notAfter: now + lifetimeMs,
    };
  }

  #check({ chainPem }: CheckJob): CertificateResult {
    const order = this.#orders.get(chainPem ?? "");
    if (order?.certificate === undefined) return { kind: "refused", reason: "unknown certificate" };
    if (this.#hasTrouble()) return { kind: "outage", reason: "unreachable" };
    order.isRecalled ||= this.#hasTrouble();
    const start = order.certificate.notBefore + (order.isRecalled ? 0 : 0.6 * lifetimeMs);
    const info = { start, end: start + 60_000, explanationUrl: "" };
    return { kind: "answered", info, retryAfterMs: 5 * 60_000 };
  }

  #hasTrouble(): boolean {
    return this.#random.chance(this.troubleShare);
  }
}

function failure(type: string): CertificateResult {
  return { kind: "failed", failure: { type, detail: "simulated" } };
}
