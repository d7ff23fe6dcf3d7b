// The gossip transport: UDP packets, and TCP connections for larger messages.
import { createSocket, type Socket as PacketSocket } from "node:dgram";
import { once } from "node:events";
import { connect, createServer, type Server, type Socket } from "node:net";
import { parseHost, toHost } from "../../core/gossip/wire/host.ts";
import type { GossipAddress } from "../../core/gossip/wire/member-messages.ts";
import { listen } from "../base/net/listen.ts";
import { sendDatagram } from "../base/net/send-datagram.ts";
import { open, openStream, readStreamLength, seal, sealStream, streamHeadBytes } from "./seal.ts";

/** Docker's gossip port, which is not configurable. */
export const gossipPort = 7946;
const streamTimeoutMs = 10_000;
const connectionsMax = 128;
/** Maximum size of one message. The sender is unauthenticated until the message has been decrypted. */
const streamBytesMax = 20 * 1024 * 1024;
/** Maximum total size of all partially received messages. */
const unreadBytesMax = 64 * 1024 * 1024;

/** The swarm's current keys. The primary key encrypts, and all keys are tried for decryption. */
export interface GossipKeys {
  readonly primary: Uint8Array;
  readonly all: readonly Uint8Array[];
}

export interface GossipSocketsOptions {
  /** The address to listen on. */
  readonly host: string;
  readonly keys: () => GossipKeys | undefined;
  readonly packet: (content: Uint8Array, from: GossipAddress) => void;
  /** Handles a TCP message and returns the response, if any. */
  readonly stream: (content: Uint8Array) => Uint8Array | undefined;
}

export class GossipSockets {
  readonly #options: GossipSocketsOptions;
  readonly #packets: PacketSocket;
  readonly #server: Server;
  readonly #connections = new Set<Socket>();
  #unreadBytes = 0;

  private constructor(options: GossipSocketsOptions, packets: PacketSocket, server: Server) {
    this.#options = options;
    this.#packets = packets;
    this.#server = server;
    packets.on("message", (message, { address, port }) => {
      const content = open(message, options.keys()?.all ?? []);
      const host = parseHost(address);
      if (content !== undefined && host !== undefined) options.packet(content, { host, port });
    });
    // Send errors are transient, so ignore them.
    packets.on("error", () => undefined);
    server.maxConnections = connectionsMax;
    server.on("connection", (socket) => void this.#serve(socket));
  }

  /** Rejects if the port is in use. */
  static async open(options: GossipSocketsOptions): Promise<GossipSockets> {
    const packets = createSocket({ type: options.host.includes(":") ? "udp6" : "udp4" });
    const server = createServer();
    try {
      packets.bind(gossipPort, options.host);
      await once(packets, "listening");
      await listen(server, { port: gossipPort, host: options.host });
    } catch (error) {
      packets.close();
      server.close();
      throw error;
    }
    return new GossipSockets(options, packets, server);
  }

  send(content: Uint8Array, { host, port }: GossipAddress): void {
    const keys = this.#options.keys();
    if (keys !== undefined)
      sendDatagram(this.#packets, seal(content, keys.primary), port, toHost(host));
  }

  /** Sends a message over TCP. Resolves with the response, or undefined if there is none. Never rejects. */
  async exchange(
    content: Uint8Array,
    { host, port }: GossipAddress,
    { hasAnswer }: { readonly hasAnswer: boolean },
  ): Promise<Uint8Array | undefined> {
    const keys = this.#options.keys();
    if (keys === undefined) return undefined;
    const socket = connect({ host: toHost(host), port, timeout: streamTimeoutMs });
    this.#keep(socket);
    try {
      socket.write(sealStream(content, keys.primary));
      if (hasAnswer) return await this.#read(socket);
      socket.end();
      await once(socket, "close");
    } catch {
      // The gossip protocol tolerates failed connections and retries later.
    } finally {
      socket.destroy();
    }
    return undefined;
  }

  close(): void {
    this.#packets.close();
    this.#server.close();
    for (const socket of this.#connections) socket.destroy();
  }

  async #serve(socket: Socket): Promise<void> {
    this.#keep(socket);
    try {
      const content = await this.#read(socket);
      const keys = this.#options.keys();
      const answer = content && this.#options.stream(content);
      if (answer === undefined || keys === undefined) socket.end();
      else socket.end(sealStream(answer, keys.primary));
    } catch {
      socket.destroy();
    }
  }

  #keep(socket: Socket): void {
    this.#connections.add(socket);
    socket.setTimeout(streamTimeoutMs, () => socket.destroy());
    socket.on("error", () => socket.destroy());
    socket.on("close", () => this.#connections.delete(socket));
  }

  /** Reads one message. Returns undefined if it is incomplete or cannot be decrypted. */
  async #read(socket: Socket): Promise<Uint8Array | undefined> {
    const chunks: Buffer[] = [];
    let size = 0;
    let wanted = streamHeadBytes;
    try {
      // Keep the socket open for the response.
      const received: AsyncIterable<Buffer> = socket.iterator({ destroyOnReturn: false });
      for await (const chunk of received) {
        chunks.push(chunk);
        size += chunk.length;
        this.#unreadBytes += chunk.length;
        if (this.#unreadBytes > unreadBytesMax) return undefined;
        if (size < wanted) continue;
        const whole = Buffer.concat(chunks);
        const length = readStreamLength(whole);
        if (length === undefined || length > streamBytesMax) return undefined;
        wanted = streamHeadBytes + length;
        if (size >= wanted) {
          return openStream(whole.subarray(0, wanted), this.#options.keys()?.all ?? []);
        }
      }
    } finally {
      this.#unreadBytes -= size;
    }
    return undefined;
  }
}
