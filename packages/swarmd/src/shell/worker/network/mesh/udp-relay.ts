// Relays UDP datagrams from IPv6 clients to published ports. Each client gets its own IPv4 socket, which routes the
// task's replies back to it.
import { createSocket, type Socket } from "node:dgram";
import type { Millis } from "../../../../core/lib/time.ts";
import type { Clock } from "../../../base/clock.ts";

/** Matches the conntrack timeout for UDP flows. */
const idleMsMax: Millis = 120_000;
/** Maximum number of sessions per node. Beyond it, the least recently active session is evicted. */
const sessionsMax = 1000;
/** Maximum size of one client's send queue. Further datagrams are dropped. */
const waitingBytesMax = 256 * 1024;

/** A datagram and the means to reply to it. */
export interface Datagram {
  /** Identifies the flow: the client and the destination address. */
  readonly client: string;
  readonly port: number;
  readonly message: Buffer;
  readonly answer: (message: Buffer) => void;
}

interface Session extends Pick<Datagram, "answer"> {
  readonly socket: Socket;
  readonly lastMs: Millis;
}

export class UdpRelay {
  readonly #clock: Clock;
  /** Ordered from least to most recently active. */
  readonly #sessions = new Map<string, Session>();
  #cancel: (() => void) | undefined;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  take(datagram: Datagram): void {
    const { answer, client, message, port } = datagram;
    const socket = this.#sessions.get(client)?.socket ?? this.#open(datagram);
    this.#note(client, { answer, socket });
    if (socket.getSendQueueSize() > waitingBytesMax) return;
    socket.send(message, port, "127.0.0.1", () => undefined);
  }

  close(): void {
    for (const client of [...this.#sessions.keys()]) this.#end(client);
    this.#cancel?.();
  }

  #open({ client, port }: Datagram): Socket {
    const [longestSilent] = this.#sessions.keys();
    if (this.#sessions.size >= sessionsMax && longestSilent !== undefined) this.#end(longestSilent);
    const socket = createSocket("udp4");
    socket.on("message", (message, from) => {
      const session = this.#sessions.get(client);
      if (session === undefined || from.port !== port || from.address !== "127.0.0.1") return;
      this.#note(client, session);
      session.answer(message);
    });
    socket.on("error", () => this.#end(client));
    return socket;
  }

  #note(client: string, { answer, socket }: Omit<Session, "lastMs">): void {
    this.#sessions.delete(client);
    this.#sessions.set(client, { answer, socket, lastMs: this.#clock.now() });
    if (this.#cancel === undefined) this.#waitForSilence();
  }

  #end(client: string): void {
    this.#sessions.get(client)?.socket.close();
    this.#sessions.delete(client);
  }

  #waitForSilence(): void {
    const [first] = this.#sessions.values();
    this.#cancel = first && this.#clock.setTimer(first.lastMs + idleMsMax, () => this.#endSilent());
  }

  #endSilent(): void {
    const now = this.#clock.now();
    for (const [client, { lastMs }] of [...this.#sessions]) {
      if (lastMs + idleMsMax > now) break;
      this.#end(client);
    }
    this.#waitForSilence();
  }
}
