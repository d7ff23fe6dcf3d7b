// Failure detection. Members are probed in turn, first directly and then through other members. A member that answers
// neither probe becomes suspect.
import type { Prng } from "../lib/prng.ts";
import { earliest, type Millis } from "../lib/time.ts";
import type { Health } from "./health.ts";
import type { Member, Members, OwnMember } from "./members.ts";
import type {
  GossipAddress,
  IndirectPing,
  MemberMessage,
  Ping,
  PingAnswer,
} from "./wire/member-messages.ts";

const intervalMs: Millis = 1000;
const answerMs: Millis = 500;
const helpersMax = 3;
/** Maximum number of pending indirect pings sent on behalf of other members. */
const relaysMax = 1000;
/** The oldest protocol versions that support TCP pings and nacks, respectively. */
const streamPingsSince = 3;
const failuresSince = 4;

interface Probe {
  readonly member: Member;
  readonly sequence: number;
  readonly helpAt: Millis;
  readonly endsAt: Millis;
  /** The number of helpers that send a nack if their ping fails too. */
  failuresWanted: number;
  failures: number;
  hasHelp: boolean;
}

interface Relay {
  readonly request: IndirectPing;
  readonly asker: GossipAddress;
  readonly endsAt: Millis;
}

export interface ProbesOptions {
  readonly own: OwnMember;
  readonly members: Members;
  readonly health: Health;
  readonly prng: Prng;
  readonly send: (to: GossipAddress, ...messages: readonly MemberMessage[]) => void;
  /** Pings over TCP, in case only UDP packets are being lost. */
  readonly pingByStream: (to: GossipAddress, ping: Ping) => void;
}

export class Probes {
  readonly #options: ProbesOptions;
  readonly #relays = new Map<number, Relay>();
  #round: string[] = [];
  #probe: Probe | undefined;
  #nextAt: Millis;
  #sequence = 0;

  constructor(options: ProbesOptions, now: Millis) {
    this.#options = options;
    this.#nextAt = now + options.prng() * intervalMs;
  }

  nextDeadline(): Millis {
    const probe = this.#probe;
    const next = probe === undefined ? this.#nextAt : probe.hasHelp ? probe.endsAt : probe.helpAt;
    return earliest([next, ...[...this.#relays.values()].map(({ endsAt }) => endsAt)]) ?? next;
  }

  tick(now: Millis): void {
    this.#endRelays(now);
    const probe = this.#probe;
    if (probe !== undefined && probe.endsAt <= now) this.#fail(probe, now);
    else if (probe !== undefined && probe.helpAt <= now && !probe.hasHelp) this.#askForHelp(probe);
    if (this.#probe === undefined && this.#nextAt <= now) this.#start(now);
  }

  /** Answers only pings for this member, because another member may have had this address before. */
  hearPing({ node, sequence, source }: Ping, from: GossipAddress): void {
    const { own, send } = this.#options;
    if (node === "" || node === own.name) send(source ?? from, { kind: "ack", sequence });
  }

  hearIndirectPing(request: IndirectPing, from: GossipAddress, now: Millis): void {
    if (this.#relays.size >= relaysMax) return;
    const sequence = this.#nextSequence();
    const asker = request.source ?? from;
    this.#relays.set(sequence, { request, asker, endsAt: now + answerMs });
    this.#options.send(request.target, this.#toPing(request.node, sequence));
  }

  hearAnswer({ kind, sequence }: PingAnswer): void {
    const probe = this.#probe;
    if (probe?.sequence === sequence) {
      if (kind === "nack") {
        probe.failures += 1;
        return;
      }
      this.#probe = undefined;
      this.#options.health.change(-1);
      return;
    }
    const relay = this.#relays.get(sequence);
    if (relay === undefined || kind === "nack") return;
    this.#relays.delete(sequence);
    this.#options.send(relay.asker, { kind: "ack", sequence: relay.request.sequence });
  }

  #start(now: Millis): void {
    const { health, members, send } = this.#options;
    const member = this.#chooseNext(now);
    this.#nextAt = now + intervalMs;
    if (member === undefined) return;
    const sequence = this.#nextSequence();
    const spanMs = intervalMs * (health.score + 1);
    this.#probe = {
      member,
      sequence,
      helpAt: now + answerMs,
      endsAt: now + spanMs,
      failuresWanted: 0,
      failures: 0,
      hasHelp: false,
    };
    const ping = this.#toPing(member.name, sequence);
    // Send the suspicion along with the ping, so that the member can refute it immediately.
    const { incarnation, name: node, state } = members.get(member.name) ?? member;
    const from = this.#options.own.name;
    if (state === "alive") send(member.address, ping);
    else send(member.address, ping, { kind: "suspect", incarnation, node, from });
  }

  /** Picks members round-robin, in a new random order each round. */
  #chooseNext(now: Millis): Member | undefined {
    const { members } = this.#options;
    const isMeant = (member: Member | undefined): member is Member =>
      member?.state === "alive" || member?.state === "suspect";
    for (const isNewRound of [false, true]) {
      if (isNewRound) {
        members.forgetGone(now);
        this.#round = members.choose(members.size, isMeant).map(({ name }) => name);
      }
      for (let name = this.#round.pop(); name !== undefined; name = this.#round.pop()) {
        const member = members.get(name);
        if (isMeant(member)) return member;
      }
    }
    return undefined;
  }

  #askForHelp(probe: Probe): void {
    const { members, pingByStream, send } = this.#options;
    const { address: target, name: node, versions } = probe.member;
    probe.hasHelp = true;
    const ping = this.#toPing(node, probe.sequence);
    const helpers = members.choose(helpersMax, (it) => it.state === "alive" && it.name !== node);
    for (const helper of helpers) {
      const wantsFailure = newestOf(helper.versions) >= failuresSince;
      if (wantsFailure) probe.failuresWanted += 1;
      send(helper.address, { ...ping, kind: "indirect-ping", target, wantsFailure });
    }
    if (newestOf(versions) >= streamPingsSince) pingByStream(target, ping);
  }

  #fail(probe: Probe, now: Millis): void {
    const { health, members, own } = this.#options;
    const { failures, failuresWanted, member } = probe;
    this.#probe = undefined;
    // Missing nacks suggest that this member's own connectivity is at fault.
    health.change(failuresWanted === 0 ? 1 : Math.max(0, failuresWanted - failures));
    const { incarnation, name: node } = member;
    members.hear({ kind: "suspect", incarnation, node, from: own.name }, now);
  }

  #endRelays(now: Millis): void {
    for (const [sequence, { asker, endsAt, request }] of this.#relays) {
      if (endsAt > now) continue;
      this.#relays.delete(sequence);
      const answer = { kind: "nack", sequence: request.sequence } as const;
      if (request.wantsFailure) this.#options.send(asker, answer);
    }
  }

  #toPing(node: string, sequence: number): Ping {
    const { address, name } = this.#options.own;
    return { kind: "ping", sequence, node, source: { ...address, name } };
  }

  #nextSequence(): number {
    this.#sequence = (this.#sequence + 1) % 2 ** 32;
    return this.#sequence;
  }
}

function newestOf([, newest = 1]: Uint8Array): number {
  return newest;
}
