// VRRP proves only that the holder can send. The arbiter adds what others can confirm, and from that sets this node's
// priority, or keeps it out of the election (docs/inside/gateway.md).
import type { FloatingIpHeartbeat } from "@swarmkit/proto/types";
import { parseIpv4 } from "@swarmkit/spec";
import { wireTexts } from "@swarmkit/spec/text";
import type { Millis } from "../lib/time.ts";
import { peersMax, type Serving, toPriority, withDefects } from "./election.ts";
import { type Claim, heartbeatPort, type Peer, PeerClaims } from "./peer-claims.ts";
import type { RouterState } from "./router-watch.ts";

/** Less than a missing proxy or routing mesh, because peers that have just booted do not answer either. */
const cutOffWeight = 4;
const routerDefect = "its default router does not answer it";
/** A repaired holder must hear of its successor before it announces the address, or its priority recovers. */
const repairMs: Millis = 3000;
/** VRRP settles a conflict sooner, if its packets pass. */
const conflictMs: Millis = 1500;
/** A new holder's announcements are repeated for this long, whatever it hears. */
const announceMs: Millis = 2000;
/** Lets one holder notice that another has yielded. */
const turnMs: Millis = 800;
/** Longer than a restart of the holder's swarmd usually takes. */
const unheardMs: Millis = 10_000;
/** A holder that has only been heard of for this long is behind a cut, and not just failing. */
const cutMs: Millis = 2000;

export interface ArbiterFacts {
  readonly source: string;
  /** Includes `source`. */
  readonly peers: readonly string[];
  readonly isHolder: boolean;
  readonly serving: Serving;
  /** The number of nodes that this one probes, if none of them answers. Otherwise 0. */
  readonly silentNodes: number;
  readonly router: RouterState;
  /** Whether the leader has found this node and another one to hold the address. */
  readonly isOverruled: boolean;
}

export interface Verdict extends Serving {
  readonly priority: number;
  /** The node neither takes nor keeps the address. */
  readonly abstains: boolean;
  /** The holder answers ARP requests, but sends no announcements, so it attracts no traffic if it is deaf. */
  readonly isQuiet: boolean;
  /** The result of an ARP request for the address is wanted. */
  readonly asksArp: boolean;
  /** The other candidate that claims to hold the address, if any. */
  readonly holder: string;
  /** Whether no holder has been heard of for a while. */
  readonly isUnheard: boolean;
  readonly problem: string;
  readonly heartbeat: FloatingIpHeartbeat;
}

export class Arbiter {
  readonly claims: PeerClaims = new PeerClaims();
  #announcesSince: Millis = Infinity;
  #defects: { readonly names: readonly string[]; readonly at: Millis } = { names: [], at: 0 };
  /** A holder that outranks this node, and that VRRP has not made it yield to. */
  #conflict: { readonly source: string; readonly since: Millis } | undefined;
  #aloneAt: Millis = -Infinity;
  #heardAt: Millis | undefined;
  #cutSince: Millis = Infinity;
  /** Whether others have confirmed this node's takeover. One that holds the address when swarmd starts has held it before. */
  #isConfirmed = true;
  #hadRival = false;
  /** The heartbeats name no holder, but there is reason to believe that another one lives. */
  #suspectsHolder: boolean;
  #owner: { readonly mac: string; readonly since: Millis; readonly at: Millis } | undefined;
  #yieldsToOwner: boolean;
  #awaitsArp: boolean;

  /** A node that abstained under the previous swarmd keeps doing so until it has asked for an owner. */
  constructor(wasAbstaining = false) {
    this.#suspectsHolder = wasAbstaining;
    this.#yieldsToOwner = wasAbstaining;
    this.#awaitsArp = wasAbstaining;
  }

  /** Takes the MAC address of another device that has answered an ARP request for the address. */
  noteOwner(mac: string | undefined, now: Millis): void {
    this.#owner =
      mac === undefined ? undefined : { mac, since: this.#owner?.since ?? now, at: now };
    this.#suspectsHolder &&= mac !== undefined;
    this.#awaitsArp = false;
  }

  decide(facts: ArbiterFacts, now: Millis): Verdict {
    const { isHolder, router, silentNodes, source } = facts;
    const peers = this.claims.list(now);
    const holder = peers.find((it) => it.isHolder)?.source ?? "";
    this.#announcesSince = isHolder ? Math.min(this.#announcesSince, now) : Infinity;
    if (holder !== "" || isHolder || this.#heardAt === undefined) this.#heardAt = now;
    const isAlone = !peers.some((it) => it.isLinked) && (silentNodes > 0 || router === "lost");
    const defects = this.#listDefects(facts, peers, isAlone, now);
    const serving = withDefects(facts.serving, defects, cutOffWeight);
    const priority = toPriority(serving.grade, this.#rank(facts, peers, isAlone, now));
    const own = { source, priority, isHolder, reachesRouter: router === "reached" };
    this.#suspect(facts, peers, now);
    const asksArp = holder === "" && (isAlone || this.#suspectsHolder);
    if (!asksArp) this.#owner = undefined;
    this.#awaitsArp &&= asksArp;
    // Clients may have followed another holder, which has now yielded.
    const hasRival = holder !== "" || this.#owner !== undefined;
    if (this.#hadRival && !hasRival && isHolder) this.#announcesSince = now;
    this.#hadRival = hasRival;
    const yieldsToPeer = this.#yieldsToPeer(own, peers, router, now);
    this.#yieldsToOwner = this.#mustYieldToOwner(facts);
    if (isAlone) this.#aloneAt = now;
    const isInDoubt = now - this.#aloneAt < repairMs;
    return {
      ...serving,
      priority,
      abstains: yieldsToPeer || this.#yieldsToOwner,
      isQuiet: isInDoubt && now - this.#announcesSince >= announceMs,
      asksArp,
      holder,
      isUnheard: now - this.#heardAt >= unheardMs,
      problem: this.#describeProblem(isAlone, defects, now),
      heartbeat: this.claims.toHeartbeat(own, now),
    };
  }

  /** A deaf standby elects itself too. With a holder's rank, it could make the real holder yield. */
  #rank(
    { isHolder, peers, source }: ArbiterFacts,
    heard: readonly Peer[],
    isAlone: boolean,
    now: Millis,
  ): number | "holder" {
    const isAnswered =
      heard.some((it) => it.isLinked) || (!isAlone && now - this.#announcesSince >= repairMs);
    this.#isConfirmed = isHolder && (this.#isConfirmed || isAnswered);
    return this.#isConfirmed ? "holder" : peers.indexOf(source);
  }

  /** The heartbeats across a cut end when a third swarmd stops, which says nothing about the holder. */
  #suspect({ isHolder, isOverruled }: ArbiterFacts, peers: readonly Peer[], now: Millis): void {
    const holder = peers.find((it) => it.isHolder);
    const wasCut = now - this.#cutSince >= cutMs;
    this.#cutSince = holder?.isLinked === false ? Math.min(this.#cutSince, now) : Infinity;
    this.#suspectsHolder =
      holder === undefined && (this.#suspectsHolder || (isHolder ? isOverruled : wasCut));
  }

  #listDefects(
    { router, silentNodes }: ArbiterFacts,
    peers: readonly Peer[],
    isAlone: boolean,
    now: Millis,
  ): readonly string[] {
    const names = [
      // Either end of a single path can be at fault.
      isAlone && silentNodes >= 2 ? "no other node answers it" : [],
      // The router itself may have failed.
      router === "lost" && (isAlone || peers.some((it) => it.reachesRouter)) ? routerDefect : [],
    ].flat();
    const isUncontested = peers.some((it) => it.isLinked) && !peers.some((it) => it.isHolder);
    const { at, names: before } = this.#defects;
    if (names.length >= before.length || isUncontested || now - at >= repairMs)
      this.#defects = { names, at: now };
    return this.#defects.names;
  }

  /** VRRP decides between candidates that hear each other. This rule gives the same result for those that do not. */
  #yieldsToPeer(own: Claim, peers: readonly Peer[], router: RouterState, now: Millis): boolean {
    // A peer that cannot hear this node may be waiting for it to stop answering ARP requests.
    const rivals = peers.filter(
      (it) => (it.isHolder || (router === "lost" && it.reachesRouter)) && outranks(it, own),
    );
    const holders = rivals.filter((it) => it.isHolder);
    const isSettled = this.#conflict !== undefined && now - this.#conflict.since >= conflictMs;
    if (!holders.some((it) => it.source === this.#conflict?.source) || !(own.isHolder || isSettled))
      this.#conflict =
        own.isHolder && holders[0] ? { source: holders[0].source, since: now } : undefined;
    // A second holder will resign, which makes the standbys take over at once.
    const isDisputed =
      !own.isHolder && holders.length > 0 && peers.filter((it) => it.isHolder).length > 1;
    return (
      isDisputed || rivals.some((it) => !it.isLinked) || (isSettled && this.#conflict !== undefined)
    );
  }

  /**
   * Two holders find each other at the same time, so they take turns. Those that reach the router come last, and among
   * them the new ones, to which the clients have already moved.
   */
  #mustYieldToOwner({ isHolder, peers, router, silentNodes, source }: ArbiterFacts): boolean {
    if (this.#owner === undefined) return this.#awaitsArp;
    // A switch may answer for a dead holder from its cache, until the survivor of two nodes has announced the address.
    if (!isHolder && !this.#yieldsToOwner && silentNodes === 1 && router === "reached")
      return false;
    if (!isHolder || this.#suspectsHolder || this.#yieldsToOwner) return true;
    // The gap lets a deaf rival notice that it has lost its router.
    const lateTurn = Math.max(peers.length, peersMax + 1 - peers.length);
    const firstTurn = router === "reached" ? lateTurn + (this.#isConfirmed ? 0 : peers.length) : 0;
    return this.#owner.at - this.#owner.since >= (firstTurn + peers.indexOf(source)) * turnMs;
  }

  /** No other problem of the swarm shows these. */
  #describeProblem(isAlone: boolean, defects: readonly string[], now: Millis): string {
    if (defects.includes(routerDefect)) return routerDefect;
    if (now - (this.#conflict?.since ?? now) >= conflictMs)
      return "VRRP does not pass between it and the holder (allow IP protocol 112, and then restart swarmd)";
    if (!this.#yieldsToOwner || this.#owner === undefined) return "";
    const why = isAlone
      ? "no other node answers it"
      : `neither VRRP (IP protocol 112) nor UDP port ${heartbeatPort} connects it to the holder`;
    return wireTexts.addressLeft.format(why, this.#owner.mac);
  }
}

/** VRRP's order. */
function outranks(left: Claim, right: Claim): boolean {
  const order = (parseIpv4(left.source) ?? 0) - (parseIpv4(right.source) ?? 0);
  return (left.priority - right.priority || order) > 0;
}
