// This member's view of the gossip membership. The higher incarnation number wins, and each member can refute claims
// about itself.
import { isEqual } from "../lib/equal.ts";
import type { Prng } from "../lib/prng.ts";
import { earliest, type Millis } from "../lib/time.ts";
import type { Health } from "./health.ts";
import type { Accusation, Alive, GossipAddress, MemberMessage } from "./wire/member-messages.ts";
import type { MemberState, MemberStateName } from "./wire/stream-messages.ts";

/** The minimum time a suspect has to refute, with up to ten members. */
const shortestMs: Millis = 4000;
const longestFactor = 6;
/** The number of confirmations from other members that reduces the timeout to its minimum. */
const confirmationsWanted = 2;

/** How long a departed member is remembered, because delayed packets may still refer to it. */
const goneKeptMs: Millis = 30_000;
/** Larger than any realistic swarm. */
const membersMax = 20_000;

export interface Member extends MemberState {
  readonly changedAt: Millis;
}

export interface OwnMember {
  readonly name: string;
  readonly address: GossipAddress;
  readonly versions: Uint8Array;
}

export interface MembersOptions {
  readonly own: OwnMember;
  readonly health: Health;
  readonly prng: Prng;
  readonly broadcast: (about: string, message: MemberMessage) => void;
  readonly joined: (member: Member) => void;
  readonly left: (member: Member) => void;
}

export class Members {
  readonly #options: MembersOptions;
  readonly #members = new Map<string, Member>();
  readonly #suspicions = new Map<string, Suspicion>();
  #isLeaving = false;

  constructor(options: MembersOptions, now: Millis) {
    this.#options = options;
    const { own } = options;
    this.#members.set(own.name, { ...own, incarnation: 1, state: "alive", changedAt: now });
  }

  /** Includes this member and recently departed members. */
  get size(): number {
    return this.#members.size;
  }

  get states(): readonly MemberState[] {
    return [...this.#members.values()];
  }

  get(name: string): Member | undefined {
    return this.#members.get(name);
  }

  /** Picks distinct members at random, excluding this one. */
  choose(countMax: number, isMeant: (member: Member) => boolean): readonly Member[] {
    const { own, prng } = this.#options;
    const meant = [...this.#members.values()].filter((it) => it.name !== own.name && isMeant(it));
    const chosen: Member[] = [];
    while (chosen.length < countMax && meant.length > 0) {
      chosen.push(...meant.splice(Math.floor(prng() * meant.length), 1));
    }
    return chosen;
  }

  hear(message: Alive | Accusation, now: Millis): void {
    if (message.kind === "alive") this.#hearAlive(message, now);
    else if (message.kind === "suspect") this.#hearSuspect(message, now);
    else this.#hearDead(message, now);
  }

  /** Merges another member's state. A member reported as dead is first treated as suspect. */
  merge(states: readonly MemberState[], now: Millis): void {
    const { name: from } = this.#options.own;
    for (const { address, incarnation, name: node, state, versions } of states) {
      if (state === "alive")
        this.hear({ kind: "alive", incarnation, node, address, versions }, now);
      else if (state === "left") this.hear({ kind: "dead", incarnation, node, from: node }, now);
      else this.hear({ kind: "suspect", incarnation, node, from }, now);
    }
  }

  nextDeadline(): Millis | undefined {
    return earliest([...this.#suspicions.values()].map(({ deadline }) => deadline));
  }

  tick(now: Millis): void {
    const { own } = this.#options;
    for (const [node, { deadline }] of this.#suspicions) {
      if (deadline > now) continue;
      const incarnation = this.#members.get(node)?.incarnation ?? 0;
      this.#hearDead({ kind: "dead", incarnation, node, from: own.name }, now);
    }
  }

  forgetGone(now: Millis): void {
    for (const { changedAt, name, state } of this.#members.values()) {
      if (isGone(state) && changedAt + goneKeptMs < now) this.#members.delete(name);
    }
  }

  /** Announces that this member is leaving gracefully. */
  leave(now: Millis): void {
    const { name } = this.#options.own;
    this.#isLeaving = true;
    const incarnation = this.#members.get(name)?.incarnation ?? 0;
    this.#hearDead({ kind: "dead", incarnation, node: name, from: name }, now);
  }

  #hearAlive(message: Alive, now: Millis): void {
    const { address, incarnation, node: name, versions } = message;
    const { broadcast, joined, own } = this.#options;
    const known = this.#members.get(name);
    if (name === own.name) {
      if (known !== undefined && !this.#isLeaving) this.#answerAlive(message, known);
      return;
    }
    const [oldest = 1, newest = 1] = versions;
    if (oldest === 0 || newest === 0 || oldest > newest) return;
    if (known === undefined && this.#members.size >= membersMax) return;
    const hasMoved = known !== undefined && !isEqual(known.address, address);
    // Two members with the same name would otherwise overwrite each other's address forever.
    if (hasMoved && known.state !== "left") return;
    if (known !== undefined && !hasMoved && incarnation <= known.incarnation) return;
    this.#suspicions.delete(name);
    broadcast(name, message);
    const isBack = known === undefined || isGone(known.state);
    const changedAt = known?.state === "alive" ? known.changedAt : now;
    const member: Member = { name, address, versions, incarnation, state: "alive", changedAt };
    this.#members.set(name, member);
    if (isBack) joined(member);
  }

  /**
   * An alive message that this member did not send comes from before a restart, or from another member with the same
   * name.
   */
  #answerAlive({ address, incarnation, versions }: Alive, known: Member): void {
    const isSame = isEqual(known.address, address) && isEqual(known.versions, versions);
    if (incarnation < known.incarnation || (incarnation === known.incarnation && isSame)) return;
    this.#contradict(known, incarnation);
  }

  #hearSuspect(message: Accusation, now: Millis): void {
    const { from, incarnation, node: name } = message;
    const { broadcast, own } = this.#options;
    const known = this.#members.get(name);
    if (known === undefined || incarnation < known.incarnation) return;
    const suspicion = this.#suspicions.get(name);
    if (suspicion?.confirm(from) === true) broadcast(name, message);
    if (suspicion !== undefined || known.state !== "alive") return;
    if (name === own.name) {
      this.#contradict(known, incarnation);
      return;
    }
    broadcast(name, message);
    this.#members.set(name, { ...known, incarnation, state: "suspect", changedAt: now });
    this.#suspicions.set(name, new Suspicion(from, this.#members.size, now));
  }

  #hearDead(message: Accusation, now: Millis): void {
    const { from, incarnation, node: name } = message;
    const { broadcast, left, own } = this.#options;
    const known = this.#members.get(name);
    if (known === undefined || incarnation < known.incarnation) return;
    this.#suspicions.delete(name);
    if (isGone(known.state)) return;
    if (name === own.name && !this.#isLeaving) {
      this.#contradict(known, incarnation);
      return;
    }
    broadcast(name, message);
    const state = name === from ? "left" : "dead";
    const member: Member = { ...known, incarnation, state, changedAt: now };
    this.#members.set(name, member);
    if (name !== own.name) left(member);
  }

  #contradict(known: Member, accused: number): void {
    const { broadcast, health, own } = this.#options;
    const incarnation = Math.max(known.incarnation, accused) + 1;
    this.#members.set(own.name, { ...known, incarnation });
    health.change(1);
    const { address, name: node, versions } = own;
    broadcast(node, { kind: "alive", incarnation, node, address, versions });
  }
}

export function isGone(state: MemberStateName): boolean {
  return state === "dead" || state === "left";
}

/** The timer for a member that failed a probe. It runs until the member refutes or is declared dead. */
class Suspicion {
  readonly #since: Millis;
  readonly #accusers: Set<string>;
  readonly #wanted: number;
  readonly #shortest: Millis;

  constructor(accuser: string, members: number, now: Millis) {
    this.#since = now;
    this.#accusers = new Set([accuser]);
    // There may be too few members to confirm, not counting this one and the suspect.
    this.#wanted = members - 2 < confirmationsWanted ? 0 : confirmationsWanted;
    this.#shortest = shortestMs * Math.max(1, Math.log10(members));
  }

  get deadline(): Millis {
    const shortest = this.#shortest;
    if (this.#wanted === 0) return this.#since + shortest;
    const longest = longestFactor * shortest;
    const share = Math.log(this.#accusers.size) / Math.log(this.#wanted + 1);
    return this.#since + Math.max(shortest, longest - share * (longest - shortest));
  }

  /** Records a confirmation. Returns true if it is new and still needed. */
  confirm(accuser: string): boolean {
    if (this.#accusers.has(accuser) || this.#accusers.size > this.#wanted) return false;
    this.#accusers.add(accuser);
    return true;
  }
}
