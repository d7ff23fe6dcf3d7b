// Measures the tunnel's MTU toward each peer, and acknowledges the peers' probes. Probes use tunnel addresses and their
// own port, so the routes that limit VXLAN packets do not apply, and a path that has improved is noticed too.
import { createSocket, type RemoteInfo, type Socket } from "node:dgram";
import { once } from "node:events";
import { mtuProbePort } from "@swarmkit/spec/overlay";
import type { Millis } from "../../../../core/lib/time.ts";
import { searchPathMtu } from "../../../../core/network/path-mtu.ts";
import type { Clock } from "../../../base/clock.ts";
import { sendDatagram } from "../../../base/net/send-datagram.ts";
import { pause, waitAtMost } from "../../../base/pause.ts";

/** A new peer needs a moment to learn of this node, so the first rounds follow each other quickly. */
const intervalMsMin: Millis = 500;
const intervalMsMax: Millis = 20_000;
const answerMsMax: Millis = 1000;
/** The acknowledgments of this many searches fit into a socket's receive buffer. */
const concurrentPeersMax = 4;
/** The size of the IP and UDP headers. */
const headerBytes = 28;
/** An acknowledgment holds the size of the probe. Every longer datagram is a probe. */
const acknowledgmentBytes = 2;

export class MtuProbes {
  readonly #clock: Clock;
  readonly #changed: () => void;
  readonly #socket: Socket = createSocket("udp4");
  readonly #mtus = new Map<string, number>();
  readonly #listeners = new Map<string, (size: number) => void>();
  #probing = new AbortController();
  #target = "";
  #ceiling = 0;

  constructor(clock: Clock, changed: () => void) {
    this.#clock = clock;
    this.#changed = changed;
    this.#socket.on("message", (message, from) => this.#receive(message, from));
    // A failed send is a lost probe.
    this.#socket.on("error", () => undefined).unref();
  }

  async listen(address: string): Promise<void> {
    await once(this.#socket.bind(mtuProbePort, address), "listening");
  }

  close(): void {
    this.#probing.abort();
    this.#socket.close();
  }

  /** The results by tunnel address, for the peers that have ever responded. */
  get mtus(): ReadonlyMap<string, number> {
    return this.#mtus;
  }

  /** Sets the peers' tunnel addresses, and the MTU of the tunnel's interface. */
  follow(peers: readonly string[], ceiling: number): void {
    const target = `${ceiling} ${peers}`;
    if (target === this.#target) return;
    this.#target = target;
    this.#ceiling = ceiling;
    for (const peer of this.#mtus.keys()) if (!peers.includes(peer)) this.#mtus.delete(peer);
    this.#probing.abort();
    this.#listeners.clear();
    this.#probing = new AbortController();
    if (peers.length > 0) void this.#run(peers, this.#probing.signal);
  }

  async #run(peers: readonly string[], signal: AbortSignal): Promise<void> {
    for (
      let waitMs = intervalMsMin;
      !signal.aborted;
      waitMs = Math.min(2 * waitMs, intervalMsMax)
    ) {
      const queue = peers
        .toSorted((left, right) => Number(this.#mtus.has(left)) - Number(this.#mtus.has(right)))
        .values();
      const work = async (): Promise<void> => {
        for (const peer of queue) await this.#measure(peer, signal);
      };
      await Promise.all(Array.from({ length: concurrentPeersMax }, work));
      await pause(this.#clock, waitMs, signal);
    }
  }

  async #measure(peer: string, signal: AbortSignal): Promise<void> {
    const known = this.#mtus.get(peer);
    const search = searchPathMtu(this.#ceiling, known);
    let step = search.next();
    while (!step.done && !signal.aborted)
      step = search.next(await this.#probe(peer, step.value, signal));
    if (signal.aborted || !step.done || step.value === undefined || step.value === known) return;
    this.#mtus.set(peer, step.value);
    this.#changed();
  }

  /** Returns the largest of the sizes that the peer acknowledges. */
  async #probe(
    peer: string,
    sizes: readonly number[],
    signal: AbortSignal,
  ): Promise<number | undefined> {
    const complete = Promise.withResolvers<void>();
    let largest: number | undefined;
    this.#listeners.set(peer, (size) => {
      if (sizes.includes(size)) largest = Math.max(largest ?? 0, size);
      if (size === sizes[0]) complete.resolve();
    });
    for (const size of sizes)
      sendDatagram(this.#socket, Buffer.alloc(size - headerBytes), mtuProbePort, peer);
    await waitAtMost(this.#clock, answerMsMax, complete.promise, signal);
    return largest;
  }

  #receive(message: Buffer, { address }: RemoteInfo): void {
    const size = message.length + headerBytes;
    if (message.length === acknowledgmentBytes)
      this.#listeners.get(address)?.(message.readUInt16BE());
    // A probe that is too large for this host's interface has arrived in fragments.
    else if (size <= this.#ceiling) {
      const acknowledgment = Buffer.alloc(acknowledgmentBytes);
      acknowledgment.writeUInt16BE(size);
      sendDatagram(this.#socket, acknowledgment, mtuProbePort, address);
    }
  }
}
