// The server side of an HTTP/2 connection, controlled frame by frame by a test.
import { once } from "node:events";
import { type Duplex, duplexPair } from "node:stream";
import { type Frame, FrameReader, writeFrame } from "../client/http2/frames.ts";
import { encodeHeaders } from "../client/http2/headers.ts";
import { Http2Connection } from "../client/http2/http2-connection.ts";

const prefaceBytes = 24;

export class FrameServer {
  readonly connection: Http2Connection;
  readonly #socket: Duplex;
  readonly #reader = new FrameReader();
  readonly #received: Frame[] = [];
  #bytesSeen = 0;

  constructor() {
    const [client, server] = duplexPair();
    this.#socket = server;
    server.on("data", (chunk: Buffer) => {
      const begin = Math.max(0, prefaceBytes - this.#bytesSeen);
      this.#bytesSeen += chunk.length;
      this.#received.push(...this.#reader.push(chunk.subarray(begin)));
    });
    this.connection = new Http2Connection(client);
  }

  /** Sends raw bytes. */
  write(bytes: Uint8Array): void {
    this.#socket.write(bytes);
  }

  end(): void {
    this.#socket.end();
  }

  send(type: number, options: Partial<Frame> = {}): void {
    const { flags = 0, streamId = 0, payload = Buffer.alloc(0) } = options;
    this.write(writeFrame(type, flags, streamId, payload));
  }

  sendHeaders(streamId: number, flags: number, headers: Readonly<Record<string, string>>): void {
    this.send(1, { streamId, flags, payload: encodeHeaders(headers) });
  }

  /** Waits for `count` frames of a type and consumes them. */
  async take(type: number, count = 1): Promise<readonly Frame[]> {
    for (;;) {
      const found = this.#received.filter((frame) => frame.type === type).slice(0, count);
      if (found.length === count) {
        for (const frame of found) this.#received.splice(this.#received.indexOf(frame), 1);
        return found;
      }
      await once(this.#socket, "data");
    }
  }

  /** Returns the number of received, unconsumed frames of a type. */
  count(type: number): number {
    return this.#received.filter((frame) => frame.type === type).length;
  }
}
