// The connections of the users' listener: their limits, and their end when a key loses or changes its rights. Every
// request is authenticated again, so closing matters only for the streams that are already open.
import type { Http2Session, ServerHttp2Stream } from "node:http2";
import type { Socket } from "node:net";
import { networkOf } from "@swarmkit/spec";
import type { Peer } from "../../../core/ca/authorize.ts";
import { isEqual } from "../../../core/lib/equal.ts";
import type { Load } from "../../../core/lib/load.ts";
import type { Millis } from "../../../core/lib/time.ts";
import type { UserPrincipal } from "../../../core/model/principal.ts";
import { ConnectionShares } from "../../grpc/listen/connection-shares.ts";

/** Connections without a valid key, including those in a handshake. At the limit, the oldest of the busiest network is closed. */
const guestsMax = 512;
const guestsPerNetworkMax = 128;
/** Enough for a login, whose largest message holds an ID token. */
const guestLifetimeMs: Millis = 60_000;
const guestBytesMax = 128 * 1024;
const guestCallsMax = 32;
/** The parallel jobs of a pipeline share a key. At the limit, the oldest connection is closed. */
const connectionsPerKeyMax = 128;
/** How long the unary calls of a closing connection have to finish, such as the call that revoked its key. */
const graceMs: Millis = 1000;
/** Deadlines are polled, because they are wall-clock times and can be months away. */
const sweepMs: Millis = 500;

export type KeyPeer = Extract<Peer, { kind: "key" }>;

interface Connection {
  readonly socket: Socket;
  /** Undefined during the handshake. */
  peer?: KeyPeer;
  /** Undefined for a guest. */
  user?: UserPrincipal;
  /** When the connection must end, by the wall clock. */
  endsAt: Millis;
  isEnding?: true;
  /** Only for gRPC, from the first call on. */
  session?: Http2Session;
  callCount: number;
  readonly streams: Set<ServerHttp2Stream>;
}

export class UserConnections {
  readonly #findUser: (keyId: string) => UserPrincipal | undefined;
  readonly #byAddress = new Map<string, Connection>();
  readonly #guests = new ConnectionShares();
  readonly #keys = new ConnectionShares();
  /** Runs while there are connections. */
  #timer: NodeJS.Timeout | undefined;

  constructor(findUser: (keyId: string) => UserPrincipal | undefined) {
    this.#findUser = findUser;
  }

  get count(): number {
    return this.#byAddress.size;
  }

  get guestLoad(): Load {
    return { name: "connections-of-guests", used: this.#guests.count, max: guestsMax };
  }

  peerOf(address: string): KeyPeer | undefined {
    return this.#byAddress.get(address)?.peer;
  }

  /** Tracks a connection from before its handshake until it closes. Returns false if it must be rejected. */
  add(socket: Socket, handshakeMs: Millis): boolean {
    const address = addressOf(socket);
    const network = networkOf(socket.remoteAddress ?? "");
    // Calls are attributed by source address and port, which a client can use for two local addresses at once.
    if (socket.remoteAddress === undefined || this.#byAddress.has(address)) return false;
    if (this.#guests.count >= guestsMax && !this.#guests.makeRoomFor(network)) return false;
    const endsAt = Date.now() + handshakeMs;
    this.#byAddress.set(address, { socket, endsAt, callCount: 0, streams: new Set() });
    this.#guests.add(network, socket);
    this.#guests.trim(network, guestsPerNetworkMax);
    this.#timer ??= setInterval(() => this.#sweep(), sweepMs).unref();
    socket.once("close", () => {
      this.#byAddress.delete(address);
      if (this.#byAddress.size > 0) return;
      clearInterval(this.#timer);
      this.#timer = undefined;
    });
    return true;
  }

  /** Call after the handshake. Returns undefined if the connection has closed. */
  identify(socket: Socket, keyId: string): KeyPeer | undefined {
    const address = addressOf(socket);
    const connection = this.#byAddress.get(address);
    if (connection?.socket !== socket) return undefined;
    connection.peer = { kind: "key", keyId, address };
    connection.endsAt = Date.now() + guestLifetimeMs;
    this.#review(connection);
    return connection.peer;
  }

  /** Call for each gRPC call, before it is served. */
  observe(stream: ServerHttp2Stream, isUnary: boolean): void {
    const { session } = stream;
    const connection = session && this.#byAddress.get(addressOf(session.socket));
    if (session === undefined || connection === undefined) return;
    connection.session = session;
    if (!isUnary) {
      connection.streams.add(stream.once("close", () => connection.streams.delete(stream)));
    }
    if (connection.user !== undefined) return;
    connection.callCount += 1;
    if (connection.callCount >= guestCallsMax) session.close();
    stream.on("data", () => {
      const { socket, user } = connection;
      if (user === undefined && socket.bytesRead > guestBytesMax) socket.destroy();
    });
  }

  /** Call when the rights of any key may have changed. */
  review(): void {
    for (const connection of this.#byAddress.values()) this.#review(connection);
  }

  /** Ends every connection, and resolves when the calls in progress have finished. */
  async drain(): Promise<void> {
    const connections = [...this.#byAddress.values()];
    const closed = connections.map(
      ({ socket }) => new Promise((resolve) => socket.once("close", resolve)),
    );
    for (const connection of connections) end(connection);
    await Promise.all(closed);
  }

  close(): void {
    for (const { socket } of this.#byAddress.values()) socket.destroy();
  }

  /** A guest becomes a user when its login commits, or when this manager catches up with the leader. */
  #review(connection: Connection): void {
    const { peer, socket } = connection;
    if (peer === undefined || socket.destroyed) return;
    const user = this.#findUser(peer.keyId);
    if (connection.user !== undefined) {
      if (!isEqual(user, connection.user)) end(connection);
    } else if (user !== undefined) {
      connection.user = user;
      connection.endsAt = user.expiresAt;
      this.#guests.remove(networkOf(socket.remoteAddress ?? ""), socket);
      this.#keys.add(peer.keyId, socket);
      this.#keys.trim(peer.keyId, connectionsPerKeyMax);
    }
  }

  #sweep(): void {
    const now = Date.now();
    for (const connection of this.#byAddress.values())
      if (connection.endsAt <= now) end(connection);
  }
}

function end(connection: Connection): void {
  const { isEnding, session, socket, streams } = connection;
  if (isEnding) return;
  connection.isEnding = true;
  if (session === undefined) return void socket.destroy();
  session.close();
  for (const stream of streams) stream.destroy();
  const timer = setTimeout(() => socket.destroy(), graceMs);
  socket.once("close", () => clearTimeout(timer));
}

function addressOf({ remoteAddress, remotePort }: Socket): string {
  return `${remoteAddress}:${remotePort}`;
}
