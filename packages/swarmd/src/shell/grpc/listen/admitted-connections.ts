// Tracks accepted connections from other nodes: the identity of each peer, and per-peer connection limits.
import type { TLSSocket } from "node:tls";
import { networkOf } from "@swarmkit/spec";
import type { Peer } from "../../../core/ca/authorize.ts";
import type { Load } from "../../../core/lib/load.ts";
import { ConnectionShares } from "./connection-shares.ts";

/**
 * Maximum number of connections without a certificate. Joining nodes need one for a few seconds, and unauthenticated
 * peers must not crowd out members. At the limit, the oldest connection from the network with the most is evicted.
 */
const unauthenticatedMax = 1000;
/** Maximum lifetime of a connection without a certificate, in milliseconds. */
const unauthenticatedLifetimeMs = 300_000;
/**
 * Maximum number of connections per worker; an agent uses a few. At the limit the oldest is evicted, because it may be
 * dead, and an attacker with the worker's key must not be able to lock the worker out.
 */
const workerConnectionsMax = 16;

/** An accepted connection. */
export interface Admitted {
  readonly socket: TLSSocket;
  readonly peer: Peer;
  /** Expiry time of the peer's certificate, or Infinity if it has none. */
  readonly expiresMs: number;
}

export class AdmittedConnections {
  readonly #byAddress = new Map<string, Admitted>();
  /** Keyed by node ID. */
  readonly #workers = new ConnectionShares();
  /** Connections without a certificate, keyed by source network. */
  readonly #unauthenticated = new ConnectionShares();

  /** All current connections. */
  get all(): readonly Admitted[] {
    return [...this.#byAddress.values()];
  }

  get count(): number {
    return this.#byAddress.size;
  }

  get unauthenticatedLoad(): Load {
    return {
      name: "connections-of-strangers",
      used: this.#unauthenticated.count,
      max: unauthenticatedMax,
    };
  }

  /** Returns the peer at this address, or undefined if its connection has closed. */
  peerOf(address: string): Peer | undefined {
    return this.#byAddress.get(address)?.peer;
  }

  /** Tracks a connection until it closes. Returns a reason if the connection must be rejected. */
  admit(socket: TLSSocket, peer: Peer): string | undefined {
    const refusal = socket.destroyed
      ? "the connection is already closed"
      : this.#findRefusal(socket, peer);
    if (refusal !== undefined) return refusal;
    const address = addressOf(socket);
    const expiresMs = peer.kind === "node" ? expiryOf(socket) : Infinity;
    this.#byAddress.set(address, { socket, peer, expiresMs });
    this.#share(socket, peer);
    socket.once("close", () => this.#byAddress.delete(address));
    return undefined;
  }

  /**
   * Calls are attributed to peers by source address and port. A client can connect from one port to two local
   * addresses, and the two connections would then be confused.
   */
  #findRefusal(socket: TLSSocket, peer: Peer): string | undefined {
    if (this.#byAddress.has(addressOf(socket))) {
      return "another connection has the same source address and port";
    }
    if (peer.kind === "node" || this.#unauthenticated.count < unauthenticatedMax) return undefined;
    const network = networkOf(socket.remoteAddress ?? "");
    if (this.#unauthenticated.makeRoomFor(network)) return undefined;
    return `the limit of ${unauthenticatedMax} unauthenticated connections has been reached`;
  }

  /** Managers are exempt from the limit, because they forward the calls of many nodes. */
  #share(socket: TLSSocket, peer: Peer): void {
    if (peer.kind === "node") {
      const { nodeId, roles } = peer.certificate;
      if (roles.includes("swarm-manager")) return;
      this.#workers.add(nodeId, socket);
      this.#workers.trim(nodeId, workerConnectionsMax);
      return;
    }
    this.#unauthenticated.add(networkOf(socket.remoteAddress ?? ""), socket);
    const timer = setTimeout(() => socket.destroy(), unauthenticatedLifetimeMs);
    timer.unref();
    socket.once("close", () => clearTimeout(timer));
  }
}

function addressOf(socket: TLSSocket): string {
  return `${socket.remoteAddress}:${socket.remotePort}`;
}

function expiryOf(socket: TLSSocket): number {
  // Reads just this field; `getPeerCertificate` would convert the entire certificate to an object.
  return socket.getPeerX509Certificate()?.validToDate.getTime() ?? 0;
}
