// Limits the rate at which new connections start their TLS handshake.
//
// After a power outage or a failover, every node connects at once. Running all handshakes together would block the
// event loop, including Raft heartbeats, and they would all finish after the clients had timed out.
import { createServer, type Server, type Socket } from "node:net";
import { WaitingLine } from "../../../core/lib/waiting-line.ts";
import { systemClock } from "../../base/clock.ts";

/** Handshakes started per event loop iteration. Each takes about a millisecond. */
const handshakesPerTurn = 4;
/** Maximum time in the queue, in milliseconds. Agents time out after this long, and SwarmKit's agents sooner. */
const timeoutMs = 60_000;

export class HandshakeQueue {
  /** Accepts connections without reading from them. */
  readonly acceptor: Server = createServer({ pauseOnConnect: true }, (socket) => this.#add(socket));
  readonly #begin: (socket: Socket) => void;
  readonly #waiting = new WaitingLine<Socket>(timeoutMs);
  #turn: NodeJS.Immediate | undefined;

  constructor(begin: (socket: Socket) => void) {
    this.#begin = begin;
  }

  close(): void {
    this.acceptor.close();
    clearImmediate(this.#turn);
    for (;;) {
      const socket = this.#waiting.take(systemClock.now());
      if (socket === undefined) return;
      socket.destroy();
    }
  }

  #add(socket: Socket): void {
    // A client that disconnects while queued is detected when it is dequeued.
    socket.on("error", () => {});
    this.#waiting.add(socket, systemClock.now());
    this.#turn ??= setImmediate(() => this.#beginSome());
  }

  #beginSome(): void {
    this.#turn = undefined;
    const now = systemClock.now();
    this.#waiting.takeStale(now)?.destroy();
    for (let begun = 0; begun < handshakesPerTurn; begun += 1) {
      const socket = this.#waiting.take(now);
      if (socket?.destroyed === false) this.#begin(socket);
    }
    if (this.#waiting.size > 0) this.#turn = setImmediate(() => this.#beginSome());
  }
}
