// Whether another node hears this one in a network of the swarm. The name servers of both are in it already, and their
// packets take the way of the tasks': one asks, the other answers.
import type { RemoteInfo, Socket } from "node:dgram";
import { encode } from "dns-packet";
import type { Millis } from "../../../core/lib/time.ts";
import type { Clock } from "../../base/clock.ts";

/** What is asked for; no service's name has a dot behind which nothing is. */
export const pathName = "path.swarmkit";

const port = 53;
const answerMsMax: Millis = 1000;
const triesMax = 3;
/** Headers of IP and UDP. */
const headerBytes = 28;

export class PathQuestions {
  readonly #clock: Clock;
  readonly #open = new Map<number, () => void>();
  #lastId = 0;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Takes a response that has arrived on a server's socket. */
  hear(response: Buffer, from: RemoteInfo): void {
    if (from.port === port) this.#open.get(response.readUInt16BE(0))?.();
  }

  /** Whether the node at this address answers a packet of so many bytes, or of as few as possible. */
  async ask(socket: Socket, address: string, packetBytes = 0): Promise<boolean> {
    for (let count = 0; count < triesMax; count += 1) {
      if (await this.#askOnce(socket, address, packetBytes)) return true;
    }
    return false;
  }

  #askOnce(socket: Socket, address: string, packetBytes: number): Promise<boolean> {
    this.#lastId = (this.#lastId + 1) % 2 ** 16;
    const id = this.#lastId;
    const question = encode({ type: "query", id, questions: [{ type: "A", name: pathName }] });
    const message = Buffer.alloc(Math.max(question.length, packetBytes - headerBytes));
    question.copy(message);
    return new Promise((resolve) => {
      const end = (isAnswered: boolean): void => {
        this.#open.delete(id);
        cancel();
        resolve(isAnswered);
      };
      const cancel = this.#clock.setTimer(this.#clock.now() + answerMsMax, () => end(false));
      this.#open.set(id, () => end(true));
      // One that cannot be sent has no answer either.
      socket.send(message, port, address, () => undefined);
    });
  }
}
