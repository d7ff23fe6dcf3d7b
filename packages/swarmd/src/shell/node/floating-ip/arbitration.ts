// Runs the arbiter's rounds. They have their own timer, because a standby must abstain before keepalived takes over.
import { Arbiter, type ArbiterFacts, type Verdict } from "../../../core/floating-ip/arbiter.ts";
import type { VrrpInstance } from "../../../core/floating-ip/keepalived-config.ts";
import { heartbeatMs } from "../../../core/floating-ip/peer-claims.ts";
import { systemClock } from "../../base/clock.ts";
import { pause } from "../../base/pause.ts";
import { findOwner } from "./find-owner.ts";
import type { Keepalived } from "./keepalived.ts";
import { Heartbeats, RouterProbes } from "./witnesses.ts";

export interface ArbitrationOptions {
  readonly keepalived: Keepalived;
  readonly trustsArp: boolean;
  /** Undefined while swarmd is starting. keepalived then follows the last verdict. */
  readonly facts: (
    instance: VrrpInstance,
  ) => Omit<ArbiterFacts, "peers" | "router" | "source"> | undefined;
}

export class Arbitration {
  verdict: Verdict | undefined;
  readonly #options: ArbitrationOptions;
  readonly #arbiter: Arbiter;
  #isAsking = false;

  constructor(options: ArbitrationOptions) {
    this.#options = options;
    this.#arbiter = new Arbiter(options.trustsArp && options.keepalived.abstains);
  }

  start(): Disposable {
    const stopping = new AbortController();
    void this.#run(stopping.signal);
    return { [Symbol.dispose]: () => stopping.abort() };
  }

  async #run(signal: AbortSignal): Promise<void> {
    const { keepalived } = this.#options;
    using router = new RouterProbes();
    using heartbeats = new Heartbeats((from, heartbeat) => {
      const { peers = [], source: own = "" } = keepalived.instance ?? {};
      this.#arbiter.claims.hear(from, heartbeat, { own, peers }, systemClock.now());
    });
    while (!signal.aborted) {
      const { instance } = keepalived;
      try {
        this.verdict = instance && this.#decide(instance, router, signal);
        if (instance && this.verdict) heartbeats.send(instance, this.verdict.heartbeat);
      } catch {
        // keepalived's directory is being removed, or there is no free file descriptor. The next round tries again.
      }
      await pause(systemClock, heartbeatMs, signal);
    }
  }

  #decide(instance: VrrpInstance, probes: RouterProbes, signal: AbortSignal): Verdict | undefined {
    const { facts, keepalived, trustsArp } = this.#options;
    const { device, peers, source } = instance;
    const known = facts(instance);
    if (known === undefined) return undefined;
    // A lone candidate has nobody to yield to.
    const router = peers.length > 1 ? probes.nextRound(device) : "unknown";
    const verdict = this.#arbiter.decide({ ...known, peers, router, source }, systemClock.now());
    keepalived.compete(verdict);
    if (verdict.asksArp && trustsArp && !this.#isAsking) void this.#askArp(instance, signal);
    return verdict;
  }

  /** In doubt, a node holds the address. */
  async #askArp(instance: VrrpInstance, signal: AbortSignal): Promise<void> {
    this.#isAsking = true;
    const mac = await findOwner(instance.address, instance, signal).catch(() => undefined);
    this.#arbiter.noteOwner(mac, systemClock.now());
    this.#isAsking = false;
  }
}
