// Closes connections that have become dead, expired or untrusted.

import { isIssuedByRoot } from "../../tls/peer-chain.ts";
import { directLinkProtocol } from "../exchange-traffic.ts";
import type { Admitted, AdmittedConnections } from "./admitted-connections.ts";

/**
 * Interval between sweeps, in milliseconds. A connection that received nothing during an interval is dead, because live
 * peers answer the server's pings (`QuietPings`).
 */
const sweepMs = 60_000;
/** Number of certificates to reverify per event loop iteration after the CA changes. */
const checksPerTurn = 20;

export class ConnectionSweeper {
  readonly #connections: Pick<AdmittedConnections, "all">;
  /** Bytes received on each connection as of the previous sweep. */
  readonly #bytesRead = new WeakMap<Admitted, number>();
  #timer: NodeJS.Timeout | undefined;

  constructor(connections: Pick<AdmittedConnections, "all">) {
    this.#connections = connections;
  }

  start(): void {
    this.#timer = setInterval(() => this.sweep(Date.now()), sweepMs);
    this.#timer.unref();
  }

  stop(): void {
    clearInterval(this.#timer);
  }

  /**
   * Closes connections whose certificate has expired or that received nothing since the previous sweep. Node.js does
   * not always notice that a peer is gone: it stops reading while it writes, and does not resume once the peer has
   * closed.
   */
  sweep(nowMs: number): void {
    for (const connection of this.#connections.all) {
      const { socket, expiresMs } = connection;
      const isSilent = socket.bytesRead === (this.#bytesRead.get(connection) ?? 0);
      this.#bytesRead.set(connection, socket.bytesRead);
      // The sending end of a link can receive nothing for hours. The link closes with its request.
      const isDead = isSilent && socket.alpnProtocol !== directLinkProtocol;
      if (isDead || expiresMs <= nowMs) socket.destroy();
    }
  }

  /**
   * Closes connections whose certificate is not valid under the root CA, which is read each time because it may change
   * again. Works in small batches, because each check verifies a signature and would delay calls.
   */
  async endUntrusted(rootPem: () => string): Promise<void> {
    let checkedCount = 0;
    for (const { peer, socket } of this.#connections.all) {
      if (peer.kind !== "node" || socket.destroyed) continue;
      if (!isIssuedByRoot(socket, rootPem())) socket.destroy();
      checkedCount += 1;
      if (checkedCount % checksPerTurn === 0) await new Promise(setImmediate);
    }
  }
}
