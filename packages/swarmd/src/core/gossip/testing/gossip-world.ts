// Simulates gossip members on a virtual clock, with machine failures, packet loss, delays and partitions.
import { assert } from "../../lib/assert.ts";
import { Heap } from "../../lib/heap.ts";
import type { Prng } from "../../lib/prng.ts";
import type { Millis } from "../../lib/time.ts";
import { GossipMember } from "../gossip-member.ts";
import type { GossipAddress } from "../wire/member-messages.ts";

const port = 7946;
const versions = Uint8Array.of(1, 5, 2, 0, 0, 0);

interface Happening {
  readonly at: Millis;
  readonly order: number;
  readonly act: () => void;
}

interface Machine {
  readonly address: GossipAddress;
  /** Undefined while the machine is down. */
  member: GossipMember | undefined;
  /** Incremented on each start, so that timers from before a restart are ignored. */
  life: number;
  isScheduledFor: Millis;
  side: number;
}

export interface GossipWorldOptions {
  readonly prng: Prng;
  /** The fraction of packets that are lost. */
  readonly loss: number;
  readonly delayMaxMs: Millis;
}

export class GossipWorld {
  now: Millis = 1_000_000;
  readonly #options: GossipWorldOptions;
  readonly #machines = new Map<string, Machine>();
  readonly #happenings = new Heap<Happening>(
    (left, right) => left.at - right.at || left.order - right.order,
  );
  #order = 0;

  constructor(options: GossipWorldOptions) {
    this.#options = options;
  }

  get names(): readonly string[] {
    return [...this.#machines.keys()];
  }

  get running(): readonly string[] {
    return this.names.filter((name) => this.#machine(name).member !== undefined);
  }

  member(name: string): GossipMember {
    const { member } = this.#machine(name);
    assert(member !== undefined, `${name} is not running`);
    return member;
  }

  /** Starts a machine, which keeps its name and address across restarts. The first two machines are its seeds. */
  start(name: string): void {
    const machine = this.#machines.get(name) ?? this.#add(name);
    machine.life += 1;
    machine.isScheduledFor = Infinity;
    const own = { name, address: machine.address, versions };
    machine.member = new GossipMember({ own, prng: this.#options.prng }, this.now);
    const managers = [...this.#machines.values()].slice(0, 2).map(({ address }) => address);
    machine.member.setBootstrap(managers, this.now);
    this.#settle(name);
  }

  kill(name: string): void {
    this.#machine(name).member = undefined;
  }

  /** Partitions the network. Machines reach only machines on the same side. */
  split(sideOf: (name: string) => number): void {
    for (const [name, machine] of this.#machines) machine.side = sideOf(name);
  }

  /** Runs an action on a member and performs the resulting effects. */
  tell(name: string, act: (member: GossipMember, now: Millis) => void): void {
    act(this.member(name), this.now);
    this.#settle(name);
  }

  advance(span: Millis): void {
    const end = this.now + span;
    for (let next = this.#happenings.peek(); next !== undefined && next.at <= end;) {
      this.#happenings.pop();
      this.now = next.at;
      next.act();
      next = this.#happenings.peek();
    }
    this.now = end;
  }

  #add(name: string): Machine {
    const number = this.#machines.size + 1;
    const host = Uint8Array.of(10, 0, number >> 8, number & 0xff);
    const machine = {
      address: { host, port },
      member: undefined,
      life: 0,
      isScheduledFor: Infinity,
      side: 0,
    };
    this.#machines.set(name, machine);
    return machine;
  }

  #machine(name: string): Machine {
    const machine = this.#machines.get(name);
    assert(machine !== undefined, `unknown machine ${name}`);
    return machine;
  }

  #find({ host }: GossipAddress): Machine | undefined {
    const [, , high = 0, low = 0] = host;
    return [...this.#machines.values()][((high << 8) | low) - 1];
  }

  #happen(after: Millis, act: () => void): void {
    this.#order += 1;
    this.#happenings.push({ at: this.now + after, order: this.#order, act });
  }

  /** Performs a member's effects and schedules its next tick. */
  #settle(name: string): void {
    const machine = this.#machine(name);
    const { member } = machine;
    if (member === undefined) return;
    for (const effect of member.takeEffects()) {
      const target = this.#find(effect.to);
      if (effect.type === "packet") {
        if (this.#options.prng() >= this.#options.loss) {
          this.#deliver(machine, target, (other) =>
            other.hearPacket(effect.content, machine.address, this.now),
          );
        }
      } else this.#connect(name, target, effect);
    }
    const deadline = Math.max(this.now, member.nextDeadline());
    if (deadline >= machine.isScheduledFor) return;
    machine.isScheduledFor = deadline;
    const { life } = machine;
    this.#happen(deadline - this.now, () => {
      if (machine.life !== life || machine.isScheduledFor !== deadline) return;
      machine.isScheduledFor = Infinity;
      machine.member?.tick(this.now);
      this.#settle(name);
    });
  }

  #deliver(from: Machine, to: Machine | undefined, act: (member: GossipMember) => void): void {
    if (to === undefined || to.side !== from.side) return;
    this.#happen(this.#options.prng() * this.#options.delayMaxMs, () => {
      if (to.member === undefined) return;
      act(to.member);
      this.#settle(this.#nameOf(to));
    });
  }

  /** Connections never lose data, but they can fail to be established. */
  #connect(
    name: string,
    target: Machine | undefined,
    { content, id }: { readonly content: Uint8Array; readonly id: number | undefined },
  ): void {
    const machine = this.#machine(name);
    const { life } = machine;
    const end = (answer: Uint8Array | undefined): void => {
      if (id === undefined || machine.life !== life) return;
      machine.member?.endStream(id, answer, this.now);
      this.#settle(name);
    };
    const isHeard = target?.member !== undefined && target.side === machine.side;
    if (!isHeard) {
      this.#happen(this.#options.delayMaxMs, () => end(undefined));
      return;
    }
    this.#deliver(machine, target, (other) => {
      const answer = other.hearStream(content, this.now);
      this.#happen(this.#options.prng() * this.#options.delayMaxMs, () => end(answer));
    });
  }

  #nameOf(machine: Machine): string {
    const found = [...this.#machines].find(([, other]) => other === machine);
    return found?.[0] ?? "";
  }
}
