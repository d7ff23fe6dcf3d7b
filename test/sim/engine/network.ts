// Simulates one-way links between all pairs of machines. Messages can be lost, delayed, duplicated or reordered, and a
// cut link drops everything.
import type { EventTarget } from "./event-queue.ts";
import type { Random } from "./random.ts";
import type { World } from "./world.ts";

export interface NetworkConditions {
  /** Fractions of all messages, from 0 to 1. */
  readonly lossShare: number;
  readonly doubleShare: number;
  /** The fraction of messages that are delayed by up to `lateMsMax`, which reorders them. */
  readonly lateShare: number;
  readonly lateMsMax: number;
  /** Mean latency. */
  readonly latencyMs: number;
}

/** A machine on the network. */
export interface Endpoint extends EventTarget {
  /** The machine's row and column in the link matrix. */
  readonly address: number;
}

export const goodNetwork: NetworkConditions = {
  lossShare: 0,
  doubleShare: 0,
  lateShare: 0,
  lateMsMax: 0,
  latencyMs: 1,
};

export class Network {
  conditions: NetworkConditions = goodNetwork;
  readonly #world: World;
  readonly #random: Random;
  /** The number of active faults that cut each link. The row is the sender and the column is the receiver. */
  #cuts: number[][] = [];

  constructor(world: World, random: Random) {
    this.#world = world;
    this.#random = random;
  }

  cut(from: number, to: number): void {
    const row = this.#cuts[from] ?? [];
    row[to] = (row[to] ?? 0) + 1;
    this.#cuts[from] = row;
  }

  heal(from: number, to: number): void {
    const row = this.#cuts[from] ?? [];
    row[to] = Math.max(0, (row[to] ?? 0) - 1);
  }

  healAll(): void {
    this.#cuts = [];
  }

  isCut(from: number, to: number): boolean {
    return (this.#cuts[from]?.[to] ?? 0) > 0;
  }

  /** Sends a datagram. Returns false if it is lost, which a real sender could not know immediately. */
  send(from: Endpoint, to: Endpoint, kind: string, first: unknown, second?: unknown): boolean {
    const { lossShare, doubleShare } = this.conditions;
    if (this.isCut(from.address, to.address) || this.#random.chance(lossShare)) {
      this.#world.note(from.name, "lost", first, to.name);
      return false;
    }
    this.#world.postAny(this.#latency(), to, kind, first, second);
    if (this.#random.chance(doubleShare)) {
      this.#world.postAny(this.#latency(), to, kind, first, second);
    }
    return true;
  }

  /** Sends a message over a reliable connection: it arrives exactly once unless the connection breaks. */
  deliver(from: Endpoint, to: Endpoint, kind: string, first: unknown, second?: unknown): boolean {
    const arrivalMs = this.streamArrival(from, to, 0);
    if (arrivalMs === undefined) {
      this.#world.note(from.name, "lost", kind, to.name);
      return false;
    }
    this.#world.postAny(arrivalMs - this.#world.nowMs, to, kind, first, second);
    return true;
  }

  /** Returns the arrival time of a stream's next message, preserving order, or undefined if the stream breaks. */
  streamArrival(from: Endpoint, to: Endpoint, previousMs: number): number | undefined {
    // A stream retransmits lost packets, so only repeated losses break it.
    const { lossShare } = this.conditions;
    if (this.isCut(from.address, to.address) || this.#random.chance(lossShare ** 3)) {
      return undefined;
    }
    return Math.max(previousMs, this.#world.nowMs + this.#latency());
  }

  #latency(): number {
    const { latencyMs, lateShare, lateMsMax } = this.conditions;
    const late = this.#random.chance(lateShare) ? this.#random.next() * lateMsMax : 0;
    return latencyMs * (0.5 + this.#random.next()) + late;
  }
}
