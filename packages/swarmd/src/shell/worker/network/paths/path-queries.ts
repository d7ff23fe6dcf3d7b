// Tests which packet sizes reach another node, by sending it a padded DNS query. Both nodes already have a DNS
// server in the network, and its packets take the same path as task traffic.
import type { RemoteInfo, Socket } from "node:dgram";
import { encode } from "dns-packet";
import type { Millis } from "../../../../core/lib/time.ts";
import type { Clock } from "../../../base/clock.ts";
import { sendDatagram } from "../../../base/net/send-datagram.ts";

/** The name that probes query. It cannot collide with a service name, because those contain no dots. */
export const pathName = "path.swarmkit";

const port = 53;
const answerMsMax: Millis = 1000;
const triesMax = 3;
/** The size of the IP and UDP headers. */
const headerBytes = 28;

export class PathQueries {
  readonly #clock: Clock;
  readonly #open = new Map<string, () => void>();
  #lastId = 0;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /**
   * Handles a response that arrived on a server socket. Its source port can be any: the kernel translates it if the flow
   * was already tracked before the routing mesh gave the node a conntrack zone.
   */
  hear(response: Buffer, from: RemoteInfo): void {
    this.#open.get(`${from.address} ${response.readUInt16BE(0)}`)?.();
  }

  /** Whether the node at this address answers a probe of `packetBytes` bytes (by default, the smallest possible). */
  async ask(socket: Socket, address: string, packetBytes = 0): Promise<boolean> {
    for (let count = 0; count < triesMax; count += 1) {
      if (await this.#askOnce(socket, address, packetBytes)) return true;
    }
    return false;
  }

  #askOnce(socket: Socket, address: string, packetBytes: number): Promise<boolean> {
    this.#lastId = (this.#lastId + 1) % 2 ** 16;
    const id = this.#lastId;
    const key = `${address} ${id}`;
    const question = encode({ type: "query", id, questions: [{ type: "A", name: pathName }] });
    const message = Buffer.alloc(Math.max(question.length, packetBytes - headerBytes));
    question.copy(message);
    return new Promise((resolve) => {
      const end = (isAnswered: boolean): void => {
        this.#open.delete(key);
        cancel();
        resolve(isAnswered);
      };
      const cancel = this.#clock.setTimer(this.#clock.now() + answerMsMax, () => end(false));
      this.#open.set(key, () => end(true));
      // A failed send is treated as a timeout.
      sendDatagram(socket, message, port, address);
    });
  }
}
