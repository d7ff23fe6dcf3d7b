// Candidates for the floating IP on a network whose links can be cut in either direction. The arbiters are real. keepalived,
// ARP and the overlay's probes are models.
import { Arbiter, type Verdict } from "../core/floating-ip/arbiter.ts";
import { heartbeatMs } from "../core/floating-ip/peer-claims.ts";
import { RouterWatch } from "../core/floating-ip/router-watch.ts";
import type { Millis } from "../core/lib/time.ts";

const stepMs = 100;
const advertisementMs = 300;
const holderDownMs = 1500;
const announcementMs = 1000;
/** Until the overlay's probes are in doubt. */
const doubtMs = 1400;
const arpWaitsMs = { answered: 100, unanswered: 1200 };

export type Traffic = "arp" | "heartbeat" | "overlay" | "vrrp";

export interface VrrpNetwork {
  passes(from: number, to: number, traffic: Traffic): boolean;
  /** Whether the router answers a probe of this host. */
  answers(host: number): boolean;
}

export const soundNetwork: VrrpNetwork = { passes: () => true, answers: () => true };

export class VrrpHost {
  readonly number: number;
  readonly source: string;
  readonly arbiter: Arbiter = new Arbiter();
  readonly router: RouterWatch = new RouterWatch();
  verdict: Verdict | undefined;
  grade = 0;
  isOverruled = false;
  isHolder = false;
  takesOverAt: Millis;
  heldSince: Millis = 0;
  answeredAt: Millis = 0;
  askedAt: Millis | undefined;

  constructor(number: number, isFirst: boolean) {
    this.number = number;
    this.source = `192.0.2.${number + 1}`;
    this.takesOverAt = isFirst ? 0 : holderDownMs;
  }
}

export class VrrpWorld {
  readonly hosts: readonly VrrpHost[];
  network: VrrpNetwork = soundNetwork;
  now: Millis = 0;
  /** Called for each gratuitous ARP packet. */
  onAnnouncement: (host: number) => void = () => undefined;
  readonly #peers: readonly string[];

  constructor(count: number, holder: number) {
    this.hosts = Array.from({ length: count }, (_, it) => new VrrpHost(it, it === holder));
    this.#peers = this.hosts.map(({ source }) => source);
  }

  get holders(): readonly number[] {
    return this.hosts.filter((it) => it.isHolder).map((it) => it.number);
  }

  advance(spanMs: Millis): void {
    for (const endMs = this.now + spanMs; this.now < endMs; this.now += stepMs) {
      for (const host of this.hosts) {
        if ((this.now + host.number * stepMs) % heartbeatMs === 0) this.#arbitrate(host);
        this.#askArp(host);
      }
      // VRRP's skew lets the standby of the highest priority take over first.
      const priorityOf = ({ verdict }: VrrpHost): number => verdict?.priority ?? 0;
      for (const host of this.hosts.toSorted((a, b) => priorityOf(b) - priorityOf(a)))
        this.#elect(host);
    }
  }

  #reach(from: VrrpHost, traffic: Traffic): readonly VrrpHost[] {
    return this.hosts.filter(
      (it) => it !== from && this.network.passes(from.number, it.number, traffic),
    );
  }

  #exchange(from: VrrpHost, traffic: Traffic): readonly VrrpHost[] {
    return this.#reach(from, traffic).filter((it) =>
      this.network.passes(it.number, from.number, traffic),
    );
  }

  #arbitrate(host: VrrpHost): void {
    const { arbiter, grade, isHolder, isOverruled, router, source } = host;
    const { now } = this;
    const peers = this.#peers;
    if (this.#exchange(host, "overlay").length > 0) host.answeredAt = now;
    if (router.nextRound() && this.network.answers(host.number)) router.hear();
    const silentNodes = now - host.answeredAt >= doubtMs ? peers.length - 1 : 0;
    const serving = { grade, reason: "" };
    host.verdict = arbiter.decide(
      { source, peers, isHolder, isOverruled, serving, silentNodes, router: router.state },
      now,
    );
    for (const other of this.#reach(host, "heartbeat"))
      other.arbiter.claims.hear(source, host.verdict.heartbeat, { own: other.source, peers }, now);
  }

  #askArp(host: VrrpHost): void {
    if (host.askedAt === undefined) {
      if (host.verdict?.asksArp) host.askedAt = this.now;
      return;
    }
    const owner = this.#exchange(host, "arp").find((it) => it.isHolder);
    if (this.now - host.askedAt < arpWaitsMs[owner ? "answered" : "unanswered"]) return;
    host.arbiter.noteOwner(owner?.source, this.now);
    host.askedAt = undefined;
  }

  #elect(host: VrrpHost): void {
    const { now } = this;
    if (host.verdict?.abstains) {
      if (host.isHolder) this.#resign(host);
      host.takesOverAt = now + holderDownMs;
      return;
    }
    if (!host.isHolder && now >= host.takesOverAt) {
      host.isHolder = true;
      host.heldSince = now;
    }
    if (!host.isHolder) return;
    const heldMs = now - host.heldSince;
    if (heldMs % announcementMs === 0 && (heldMs === 0 || !host.verdict?.isQuiet))
      this.onAnnouncement(host.number);
    if (heldMs % advertisementMs === 0) this.#advertise(host);
  }

  #advertise(host: VrrpHost): void {
    for (const other of this.#reach(host, "vrrp")) this.#receive(other, host);
  }

  /** An advertisement of priority 0 makes standbys take over at once, unless a holder answers it. */
  #resign(host: VrrpHost): void {
    host.isHolder = false;
    const others = this.#reach(host, "vrrp");
    for (const other of others) other.takesOverAt = this.now;
    for (const other of others.filter((it) => it.isHolder)) this.#advertise(other);
  }

  /** RFC 5798, sections 6.4.2 and 6.4.3. */
  #receive(host: VrrpHost, from: VrrpHost): void {
    if (host.verdict?.abstains) return;
    const lead = (from.verdict?.priority ?? 0) - (host.verdict?.priority ?? 0);
    if (host.isHolder && (lead || from.number - host.number) < 0) this.onAnnouncement(host.number);
    else if (lead >= 0) {
      host.isHolder = false;
      host.takesOverAt = this.now + holderDownMs;
    }
  }
}
