// Keeps keepalived in step with the leader's plan and with this node's health.

import { createHash } from "node:crypto";
import { networkInterfaces } from "node:os";
import type { FloatingIpPlan } from "@swarmkit/proto/types";
import { type FloatingIpReport, floatingIpLabel, unheardHolder } from "@swarmkit/spec/floating-ip";
import { wireTexts } from "@swarmkit/spec/text";
import type { Link, Serving } from "../../../core/floating-ip/election.ts";
import {
  chooseLink,
  chooseStep,
  PeerList,
  worstGrade,
} from "../../../core/floating-ip/election.ts";
import { systemClock } from "../../base/clock.ts";
import type { Logger } from "../../base/log.ts";
import { messageOf } from "../../base/message-of.ts";
import { listOwnLinks } from "../../base/net/own-address.ts";
import { pause } from "../../base/pause.ts";
import type { SwarmdFlags } from "../../base/swarmd-flags.ts";
import { isLastStop } from "../stop-reason.ts";
import { Arbitration } from "./arbitration.ts";
import { findOwner } from "./find-owner.ts";
import { isKeepalivedInstalled, Keepalived } from "./keepalived.ts";
import { Takeover } from "./takeover.ts";

const roundMs = 400;
const retryMs = 3000;
const handoverMsMax = 4000;

export interface CandidateOptions {
  readonly flags: SwarmdFlags;
  readonly log: Logger;
  readonly swarmId: string;
  readonly orders: () => {
    readonly plan: FloatingIpPlan;
    readonly ownAddress: string;
    readonly isManager: boolean;
  };
  /** Undefined while swarmd is starting. */
  readonly judge: () => Serving | undefined;
  readonly countSilentNodes: () => number;
  readonly changed: () => void;
}

export class Candidate {
  /** The value of the engine label; empty without a floating IP. */
  report = "";
  readonly #options: CandidateOptions;
  readonly #keepalived: Keepalived;
  readonly #takeover: Takeover | undefined;
  readonly #arbitration: Arbitration;
  readonly #stopping = new AbortController();
  readonly #peers = new PeerList();
  #reportedHolder = "";
  #loop: Promise<void> | undefined;

  constructor(options: CandidateOptions) {
    this.#options = options;
    const { floatingIpTakeover, stateDir } = options.flags;
    this.#keepalived = new Keepalived(
      `/run/swarmkit-vrrp-${digest(stateDir).toString("hex", 0, 4)}`,
    );
    this.#takeover = floatingIpTakeover ? new Takeover(floatingIpTakeover) : undefined;
    this.#arbitration = new Arbitration({
      keepalived: this.#keepalived,
      // A cloud's network answers ARP requests itself.
      trustsArp: this.#takeover === undefined,
      facts: ({ source }) => {
        const serving = options.judge();
        const isYielding = systemClock.now() < (this.#takeover?.schedule.yieldsUntil ?? 0);
        return (
          serving && {
            serving: isYielding ? { ...serving, grade: worstGrade } : serving,
            isHolder: this.#isHolder(),
            silentNodes: options.countSilentNodes(),
            isOverruled: options.orders().plan.overruled.includes(source),
          }
        );
      },
    });
    this.#peers.update(this.#keepalived.instance?.peers ?? [], systemClock.now());
    // A first description without the report would remove this node from its peers' lists.
    this.#publish(options.orders().plan, "");
  }

  /** Runs until the swarm has no floating IP. */
  wake(): void {
    this.#loop ??= this.#run().finally(() => {
      this.#loop = undefined;
    });
  }

  /** Gives a better node the time to take the address. */
  async handOver(): Promise<void> {
    const timeout = AbortSignal.timeout(handoverMsMax);
    if (this.#keepalived.instance?.peers.length === 1) return;
    while (this.#options.judge()?.reason && this.#isHolder() && !timeout.aborted)
      await pause(systemClock, roundMs, timeout);
  }

  async stop({ releases }: { readonly releases: boolean }): Promise<void> {
    this.#stopping.abort();
    await this.#loop;
    this.#takeover?.cancel();
    if (releases || (this.#keepalived.instance && (await isLastStop())))
      await this.#keepalived.stop();
  }

  async #run(): Promise<void> {
    const { orders } = this.#options;
    const { signal } = this.#stopping;
    using _ = this.#arbitration.start();
    while (!signal.aborted && (orders().plan.address || this.report || this.#keepalived.instance)) {
      const { plan } = orders();
      const obstacle = await this.#follow(plan).catch(messageOf);
      const failure = await this.#compete(plan).catch(messageOf);
      const problem = obstacle ?? failure ?? "";
      try {
        this.#publish(plan, problem);
      } catch {
        // Listing the interfaces needs a free file descriptor. The next round tries again.
      }
      await pause(systemClock, problem && !this.#keepalived.instance ? retryMs : roundMs, signal);
    }
  }

  /** Returns the obstacle, if there is one. */
  async #follow(plan: FloatingIpPlan): Promise<string | undefined> {
    const { address } = plan;
    const peers = this.#peers.update(plan.peers, systemClock.now());
    const keepalived = this.#keepalived;
    const { failure } = keepalived;
    if (failure !== undefined) {
      await keepalived.stop();
      return failure;
    }
    const link = this.#findLink(address);
    const source = typeof link === "string" ? "" : link.source;
    const step = chooseStep(plan, source, keepalived.instance?.address);
    if (step === "stop") await keepalived.stop();
    if (typeof link === "string") return link;
    // A cloud's network answers ARP requests itself.
    if (step === "probe" && !this.#takeover) {
      const mac = await findOwner(address, link, this.#stopping.signal);
      if (plan !== this.#options.orders().plan || this.#stopping.signal.aborted) return undefined;
      if (mac !== undefined) return `the address is in use by ${mac}`;
    }
    const routerId = 1 + (digest(this.#options.swarmId).readUInt16BE() % 255);
    if (step === "stop" || step === "wait") return undefined;
    if (address !== keepalived.instance?.address) this.#takeover?.reset();
    const { isQuiet = false, problem } = this.#arbitration.verdict ?? {};
    await keepalived.run({ ...link, address, peers, routerId, isQuiet });
    return problem || undefined;
  }

  /** Returns the failure of the takeover executable. */
  async #compete(plan: FloatingIpPlan): Promise<string | undefined> {
    const { instance } = this.#keepalived;
    const takeover = this.#takeover;
    const isHolder = this.#isHolder();
    if (!isHolder) takeover?.cancel();
    if (instance === undefined) return undefined;
    const now = systemClock.now();
    const { holder, reason } = this.#arbitration.verdict ?? {};
    if (isHolder && this.#keepalived.takeEvent("elected")) takeover?.schedule.lose();
    if (isHolder && (this.#keepalived.takeEvent("contested") || holder))
      takeover?.schedule.contest();
    if (isHolder && takeover?.schedule.isDue(plan, reason === "", now)) void takeover.run(instance);
    this.#keepalived.beat(process.uptime() * 1000);
    return instance.address === plan.address ? takeover?.schedule.failure : undefined;
  }

  /** Every change of the report opens a new session, so nodes that take no part report as little as possible. */
  #publish(plan: FloatingIpPlan, problem: string): void {
    const { instance } = this.#keepalived;
    const link = this.#findLink(plan.address);
    const source = typeof link === "string" ? (instance?.source ?? "") : link.source;
    const won = this.#takeover?.schedule.isRouted === false ? "elected" : "holder";
    const role = instance?.address !== plan.address ? "none" : this.#isHolder() ? won : "standby";
    const peers = instance?.peers.join() ?? "";
    const verdict = instance && this.#arbitration.verdict;
    const { isUnheard, reason: unfit = "" } = verdict ?? {};
    const last = this.#reportedHolder === source ? "" : this.#reportedHolder;
    const heard = verdict?.holder || (isUnheard ? unheardHolder : last);
    const holder = role === "none" ? "" : role === "standby" ? heard : source;
    this.#reportedHolder = holder;
    const address = instance || problem || plan.peers.includes(source) ? plan.address : "";
    const report: FloatingIpReport = { address, source, peers, role, problem, unfit, holder };
    const isRelevant = source !== "" || this.#options.orders().isManager || isKeepalivedInstalled();
    const text = plan.address && isRelevant ? JSON.stringify(report) : "";
    if (text === this.report) return;
    this.report = text;
    this.#options.log.info("the state of the floating IP has changed", { address, role, problem });
    this.#options.changed();
  }

  #isHolder(): boolean {
    return this.#keepalived.instance !== undefined && floatingIpLabel in networkInterfaces();
  }

  #findLink(address: string): Link | string {
    if (process.getuid?.() !== 0) return "swarmd does not run as root";
    if (!isKeepalivedInstalled()) return wireTexts.keepalivedMissing.format();
    return chooseLink(address, listOwnLinks(), this.#takeover && this.#options.orders().ownAddress);
  }
}

function digest(text: string): Buffer {
  return createHash("sha256").update(text).digest();
}
