// Renews the node's certificate before it expires and when the node's role changes.
import type { NodeRole } from "@swarmkit/proto/types";
import { RenewalSchedule } from "../../core/ca/renewal.ts";
import type { Prng } from "../../core/lib/prng.ts";
import type { Millis } from "../../core/lib/time.ts";
import type { CancelTimer, Clock } from "../base/clock.ts";
import { SwarmdError } from "../base/errors.ts";
import type { Logger } from "../base/log.ts";
import { messageOf } from "../base/message-of.ts";
import { type NodeIdentity, readCertificateFacts } from "./node-identity.ts";
import type { SecurityConfig } from "./security-config.ts";

/**
 * Maximum interval between checks of the wall clock, in milliseconds. Certificates expire by the wall clock, which can
 * be changed, and timers do not advance while the host is suspended.
 */
const lookIntervalMs = 3_600_000;

/** Errors that mean the swarm no longer issues certificates to this node. */
const outCodes: readonly string[] = ["node-removed", "certificate-expired"];

export interface CertificateRenewerOptions {
  readonly security: SecurityConfig;
  readonly clock: Clock;
  /** The wall clock, against which certificates are validated. */
  readonly wallNow: () => Millis;
  readonly prng: Prng;
  readonly log: Logger;
  /** Requests a new certificate from a manager. Rejects if none is reachable. */
  readonly renew: (current: NodeIdentity) => Promise<NodeIdentity>;
  /** Called when the swarm no longer issues certificates to this node: `node-removed` or `certificate-expired`. */
  readonly refused: (error: SwarmdError) => unknown;
  /** Saves a new identity and starts using it. */
  readonly adopt: (identity: NodeIdentity) => Promise<void>;
}

export class CertificateRenewer {
  readonly #options: CertificateRenewerOptions;
  readonly #schedule: RenewalSchedule;
  #cancelTimer: CancelTimer = () => undefined;
  #isRenewing = false;
  #isStopped = false;

  constructor(options: CertificateRenewerOptions) {
    const { prng, security } = options;
    this.#options = options;
    this.#schedule = new RenewalSchedule(readCertificateFacts(security.identity), { prng });
  }

  start(): void {
    this.#arm();
  }

  /** Sets the node's desired role. `isReady` is true if the next certificate will have that role. */
  expectRole(role: NodeRole, isReady: boolean): void {
    this.#schedule.expectRole(role, isReady, this.#options.wallNow());
    this.#arm();
  }

  /** Schedules a renewal soon, regardless of the current certificate's age. */
  force(): void {
    this.#schedule.force(this.#options.wallNow());
    this.#arm();
  }

  stop(): void {
    this.#isStopped = true;
    this.#cancelTimer();
  }

  #arm(): void {
    this.#cancelTimer();
    if (this.#isStopped || this.#isRenewing) return;
    const { clock, wallNow } = this.#options;
    const waitMs = Math.max(0, this.#schedule.nextDeadline() - wallNow());
    const atMs = clock.now() + Math.min(waitMs, lookIntervalMs);
    this.#cancelTimer = clock.setTimer(atMs, () => this.#look());
  }

  #look(): void {
    if (this.#schedule.nextDeadline() > this.#options.wallNow()) {
      this.#arm();
      return;
    }
    this.#isRenewing = true;
    void this.#renew().finally(() => {
      this.#isRenewing = false;
      this.#arm();
    });
  }

  async #renew(): Promise<void> {
    const { adopt, log, refused, renew, security, wallNow } = this.#options;
    try {
      const next = await renew(security.identity);
      if (this.#isStopped) return;
      await adopt(next);
      const facts = readCertificateFacts(next);
      this.#schedule.issued(facts, wallNow());
      const validUntil = new Date(facts.notAfter).toISOString();
      log.info("renewed this node's certificate", { role: next.role, validUntil });
    } catch (error) {
      this.#schedule.failed(wallNow());
      const isOut = error instanceof SwarmdError && outCodes.includes(error.code);
      if (isOut) await refused(error);
      if (!this.#isStopped)
        log.warn("failed to renew the certificate; retrying", { reason: messageOf(error) });
    }
  }
}
