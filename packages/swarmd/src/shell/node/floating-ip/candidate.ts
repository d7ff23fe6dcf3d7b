// Keeps keepalived in step with the leader's plan and with this node's health.

import { spawnSync } from "node:child_process";
import { createHash } from "node:crypto";
import { createSocket } from "node:dgram";
import { readFile } from "node:fs/promises";
import { networkInterfaces } from "node:os";
import type { FloatingIpPlan } from "@swarmkit/proto/types";
import { type FloatingIpReport, floatingIpLabel } from "@swarmkit/spec/floating-ip";
import { wireTexts } from "@swarmkit/spec/text";
import type { Link, Serving } from "../../../core/floating-ip/election.ts";
import {
  chooseLink,
  chooseStep,
  PeerList,
  toPriority,
  worstGrade,
} from "../../../core/floating-ip/election.ts";
import { systemClock } from "../../base/clock.ts";
import type { Logger } from "../../base/log.ts";
import { messageOf } from "../../base/message-of.ts";
import { listOwnLinks } from "../../base/own-address.ts";
import { pause } from "../../base/pause.ts";
import { sendDatagram } from "../../base/send-datagram.ts";
import type { SwarmdFlags } from "../../base/swarmd-flags.ts";
import { changeLinks, readKernel } from "../../worker/network/kernel-tools.ts";
import { isKeepalivedInstalled, Keepalived } from "./keepalived.ts";
import { Takeover } from "./takeover.ts";

const roundMs = 400;
const retryMs = 3000;
/** The waits for an ARP reply. The last one outlasts the kernel's second request. */
const probeWaitsMs = [50, 1150];
const handoverMsMax = 4000;
const discardPort = 9;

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
  readonly isIsolated: () => boolean;
  readonly changed: () => void;
}

export class Candidate {
  /** The value of the engine label; empty without a floating IP. */
  report = "";
  readonly #options: CandidateOptions;
  readonly #keepalived: Keepalived;
  readonly #takeover: Takeover | undefined;
  readonly #stopping = new AbortController();
  readonly #peers = new PeerList();
  #loop: Promise<void> | undefined;

  constructor(options: CandidateOptions) {
    this.#options = options;
    const { floatingIpTakeover, stateDir } = options.flags;
    this.#keepalived = new Keepalived(
      `/run/swarmkit-vrrp-${digest(stateDir).toString("hex", 0, 4)}`,
    );
    this.#takeover = floatingIpTakeover ? new Takeover(floatingIpTakeover) : undefined;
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
    const isIsolated = this.#options.isIsolated();
    const step = chooseStep(plan, source, keepalived.instance?.address, isIsolated);
    if (step === "stop") await keepalived.stop();
    if (typeof link === "string") return link;
    // A cloud's network answers ARP requests itself.
    if (step === "probe" && !this.#takeover) {
      const mac = await findOwner(address, link, this.#stopping.signal);
      if (plan !== this.#options.orders().plan || this.#stopping.signal.aborted) return undefined;
      if (mac !== undefined) {
        if (keepalived.instance?.address === address) await keepalived.stop();
        return isIsolated
          ? `no other node answers over the overlay network, so it leaves the address to ${mac}`
          : `the address is in use by ${mac}`;
      }
    }
    const routerId = 1 + (digest(this.#options.swarmId).readUInt16BE() % 255);
    if (step === "stop" || step === "wait") return undefined;
    if (address !== keepalived.instance?.address) this.#takeover?.reset();
    await keepalived.run({ ...link, address, peers, routerId });
    return undefined;
  }

  /** Returns the failure of the takeover executable. */
  async #compete(plan: FloatingIpPlan): Promise<string | undefined> {
    const { instance } = this.#keepalived;
    const takeover = this.#takeover;
    const isHolder = this.#isHolder();
    if (!isHolder) takeover?.cancel();
    if (instance === undefined) return undefined;
    const now = systemClock.now();
    const grade = this.#options.judge()?.grade;
    if (isHolder && this.#keepalived.takeElection()) takeover?.schedule.lose();
    if (isHolder && takeover?.schedule.isDue(plan, grade === 0, now)) void takeover.run(instance);
    const offered = takeover && now < takeover.schedule.yieldsUntil ? worstGrade : grade;
    const rank = isHolder ? "holder" : instance.peers.indexOf(instance.source);
    const priority = offered === undefined ? undefined : toPriority(offered, rank);
    this.#keepalived.beat(priority, process.uptime() * 1000);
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
    const unfit = (instance && this.#options.judge()?.reason) ?? "";
    const address = instance || problem || plan.peers.includes(source) ? plan.address : "";
    const report: FloatingIpReport = { address, source, peers, role, problem, unfit };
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

/**
 * Returns the MAC address of another device that answers for an address. Node.js has no raw sockets, so the kernel has
 * to ask. `use` makes it ask even for an address of this host, but needs iproute2 5.16. A datagram covers older versions.
 */
async function findOwner(
  address: string,
  { device }: Link,
  signal: AbortSignal,
): Promise<string | undefined> {
  const entry = `${address} dev ${device}`;
  await changeLinks([`neighbor flush to ${entry}`]);
  await changeLinks([`neighbor replace ${entry} use`], { isForced: true });
  const socket = createSocket("udp4").on("error", () => undefined);
  try {
    sendDatagram(socket, new Uint8Array(1), discardPort, address);
    for (const waitMs of probeWaitsMs) {
      await pause(systemClock, waitMs, signal);
      const words = ["neighbor", "show", "to", address, "dev", device];
      const [found] = await readKernel<{ readonly lladdr?: string }>("ip", words);
      if (found?.lladdr !== undefined) return found.lladdr;
    }
    return undefined;
  } finally {
    socket.close();
  }
}

/** Whether the host is shutting down, or swarmd has been removed or replaced by a release that ignores keepalived. */
async function isLastStop(): Promise<boolean> {
  const system = spawnSync("systemctl", ["is-system-running"], { timeout: retryMs });
  if (String(system.stdout).trim() === "stopping") return true;
  const [, program = ""] = process.argv;
  const installed = await readFile(program).catch(() => undefined);
  return !program.endsWith(".ts") && !installed?.includes(floatingIpLabel);
}
