// Keeps hosts that are not nodes out of this host's unencrypted overlay networks. The rules outlive swarmd.
import { randomBytes } from "node:crypto";
import { createSocket, type Socket } from "node:dgram";
import { readFile } from "node:fs/promises";
import { isIpv6 } from "@swarmkit/spec/addresses";
import type { Millis } from "../../../core/lib/time.ts";
import { ChallengeSchedule } from "../../../core/network/challenge-schedule.ts";
import type { NetworkPlan } from "../../../core/network/network-plan.ts";
import type { Path } from "../../../core/network/paths.ts";
import {
  type Challenge,
  encodeChallenge,
  encodeEcho,
  forgetSendersScript,
  listChallenges,
  removeSendersScript,
  secretBytes,
  sendersScript,
  sendersTable,
} from "../../../core/network/sender-rules.ts";
import { originOf } from "../../base/beat.ts";
import type { Clock } from "../../base/clock.ts";
import { messageOf } from "../../base/message-of.ts";
import { sendDatagram } from "../../base/net/send-datagram.ts";
import { changeRules, hasTable } from "./kernel-tools.ts";
import { hasNetworks } from "./namespaces.ts";
import { usableSource } from "./network-interfaces.ts";
import type { ProblemReports } from "./problem-reports.ts";

/** When the rules are added to networks that already carry traffic, the peers get this long to answer first. */
const learningMs: Millis = 3000;
const problemKey = "senders";

export interface SenderFilterOptions {
  readonly clock: Clock;
  readonly problems: ProblemReports;
  /** Requests another call of `apply`. */
  readonly changed: () => void;
}

export class SenderFilter {
  readonly #options: SenderFilterOptions;
  readonly #schedule: ChallengeSchedule;
  readonly #sockets = new Map<string, Socket>();
  /** Caches `usableSource`, which lists the host's interfaces synchronously. */
  readonly #sources = new Map<string, string>();
  /** Caches the probes, which are sent twice a second. */
  readonly #echoes = new WeakMap<Path, Challenge & { readonly packet: Uint8Array }>();
  #challenges: ReadonlyMap<string, Challenge> | undefined;
  #plans: readonly NetworkPlan[] = [];
  /** The last applied rules, without their secret. */
  #rules: string | undefined;
  /** Whether the kernel may differ from them. */
  #isStale = true;
  #secret = "";
  #isLearning = false;
  #cancelLearning = (): void => {};
  #cancelChallenges = (): void => {};
  #cancelForgetting: (() => void) | undefined;
  #isStopped = false;

  constructor(options: SenderFilterOptions) {
    this.#options = options;
    this.#schedule = new ChallengeSchedule(originOf(options.clock));
  }

  invalidate(): void {
    this.#isStale = true;
    this.#sources.clear();
  }

  /**
   * Call it before new networks are set up. Returns false if outdated rules may be shutting out a node. Rules that have
   * never loaded are only reported.
   */
  async apply(all: readonly NetworkPlan[]): Promise<boolean> {
    const { problems } = this.#options;
    const plans = all.filter(({ isEncrypted }) => !isEncrypted);
    const isSame =
      plans.length === this.#plans.length && plans.every((it, n) => it === this.#plans[n]);
    if (isSame && !this.#isStale) return true;
    this.#plans = plans;
    try {
      await this.#write(plans);
      problems.clear(problemKey);
      return true;
    } catch (error) {
      this.invalidate();
      problems.set(problemKey, {
        why: `cannot restrict overlay traffic to the swarm's nodes: ${messageOf(error)}`,
        remedy:
          "fix this error on the host, or allow the overlay port only between nodes in a firewall",
        affectsPaths: this.#rules !== undefined,
      });
      return this.#rules === undefined;
    }
  }

  /** Sends a VXLAN packet to a peer as the tunnel would. */
  send({ peer, tunnel }: Challenge, packet: Uint8Array): void {
    if (this.#isStopped) return;
    const source = this.#sources.get(tunnel.source) ?? usableSource(tunnel.source);
    this.#sources.set(tunnel.source, source);
    sendDatagram(this.#socketFor(source), packet, tunnel.port, peer.host);
  }

  sendEcho(route: Challenge, path: Path): void {
    let echo = this.#echoes.get(path);
    if (echo?.network !== route.network || echo.peer !== route.peer) {
      echo = { ...route, packet: encodeEcho(route, path.id) };
      this.#echoes.set(path, echo);
    }
    this.send(route, echo.packet);
  }

  stop(): void {
    this.#isStopped = true;
    this.#cancelLearning();
    this.#cancelChallenges();
    this.#cancelForgetting?.();
    for (const socket of this.#sockets.values()) socket.close();
    this.#sockets.clear();
  }

  async #write(plans: readonly NetworkPlan[]): Promise<void> {
    const wasStale = this.#isStale;
    this.#isStale = false;
    // The rules are missing after an upgrade, and after another program has flushed the ruleset.
    const isMissing = wasStale && plans.length > 0 && !(await hasTable(sendersTable));
    const mustLearn = isMissing && (await hasNetworks());
    const isEnforced = !mustLearn && !this.#isLearning;
    const rules = sendersScript(plans, { secret: "", isEnforced });
    // The rules do not contain this node's own address, but the challenges do.
    if (rules === this.#rules && !wasStale) return this.#updateChallenges(plans);
    // A node that has left knows the previous secret. A repair keeps it, or the kernel would never look unchanged.
    const secret = rules === this.#rules ? this.#secret : randomBytes(secretBytes).toString("hex");
    await changeRules(sendersScript(plans, { secret, isEnforced }));
    this.#rules = rules;
    this.#secret = secret;
    if (mustLearn) this.#learn();
    this.#updateChallenges(plans);
  }

  #updateChallenges(plans: readonly NetworkPlan[]): void {
    const { clock } = this.#options;
    const challenges = listChallenges(plans);
    // After a restart, it is unknown which nodes have left.
    const hasLostPeer = [...(this.#challenges?.keys() ?? [""])].some((key) => !challenges.has(key));
    if (hasLostPeer) this.#forgetSoon();
    this.#challenges = challenges;
    this.#schedule.setPeers(challenges.keys(), clock.now());
    this.#challenge();
  }

  #learn(): void {
    const { changed, clock } = this.#options;
    if (this.#isStopped) return;
    this.#isLearning = true;
    this.#schedule.setPeers([], clock.now());
    this.#cancelLearning();
    this.#cancelLearning = clock.setTimer(clock.now() + learningMs, () => {
      this.#isLearning = false;
      this.invalidate();
      changed();
    });
  }

  /** Waits for the remaining peers' answers first. A failure means that the table is gone, and the addresses with it. */
  #forgetSoon(): void {
    const { clock } = this.#options;
    if (this.#isStopped) return;
    this.#cancelForgetting ??= clock.setTimer(clock.now() + learningMs, () => {
      this.#cancelForgetting = undefined;
      changeRules(forgetSendersScript).catch(() => undefined);
    });
  }

  #challenge(): void {
    const { clock } = this.#options;
    this.#cancelChallenges();
    if (this.#isStopped) return;
    const now = clock.now();
    for (const key of this.#schedule.takeDue(now)) {
      const challenge = this.#challenges?.get(key);
      if (challenge) this.send(challenge, encodeChallenge(challenge, this.#secret));
    }
    const at = this.#schedule.nextDeadline(now);
    if (at !== undefined) this.#cancelChallenges = clock.setTimer(at, () => this.#challenge());
  }

  /** A challenge must pass the firewalls that the tunnel's own packets pass, so it has their source address. */
  #socketFor(address: string): Socket {
    const known = this.#sockets.get(address);
    if (known !== undefined) return known;
    const family = isIpv6(address) ? 6 : 4;
    // Peers are IP addresses, which the default lookup would validate and return asynchronously for each packet.
    const socket = createSocket({
      type: `udp${family}`,
      lookup: (host, _, found) => found(null, host, family),
    });
    this.#sockets.set(address, socket);
    // The host may just have lost the address. The next challenge tries again.
    socket.on("error", () => {
      this.#sources.clear();
      if (this.#sockets.delete(address)) socket.close();
    });
    return socket.bind({ address });
  }
}

/**
 * Removes the rules if swarmd's program has been removed, or replaced by a release without them. That release would leave them
 * unchanged, and so cut this node off from every node that joins later.
 */
export async function removeFilterBeforeDowngrade(): Promise<void> {
  const installed = await readFile(process.argv[1] ?? "").catch(() => undefined);
  if (!installed?.includes(sendersTable)) await changeRules(removeSendersScript);
}
