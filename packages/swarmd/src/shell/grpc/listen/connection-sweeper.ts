// Ends connections that were good when they began and are not any more.
import { isIssuedByRoot } from "../../tls/peer-chain.ts";
import type { Admitted, AdmittedConnections } from "./admitted-connections.ts";

/**
 * How often the connections are looked at, in milliseconds. One on which nothing has come in the meantime is dead:
 * live ones answer the server's pings (`QuietPings`).
 */
const sweepMs = 60_000;
/** Connections whose certificates are verified again in one go, after a change of the trust root. */
const checksPerTurn = 20;

export class ConnectionSweeper {
  readonly #connections: Pick<AdmittedConnections, "all">;
  /** What had come on each at the last look. */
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
   * Ends connections whose certificate has expired, and those on which nothing has come since the last sweep. Node
   * does not always notice that the other end has gone: it stops reading while it writes, and once the other end has
   * said goodbye it does not begin again.
   */
  sweep(nowMs: number): void {
    for (const connection of this.#connections.all) {
      const { socket, expiresMs } = connection;
      const isSilent = socket.bytesRead === (this.#bytesRead.get(connection) ?? 0);
      this.#bytesRead.set(connection, socket.bytesRead);
      if (isSilent || expiresMs <= nowMs) socket.destroy();
    }
  }

  /**
   * Ends connections whose certificate does not hold under the trust root, which is asked for each time as it may change
   * again. A few at a time: each takes a signature's verification, and calls wait for this process.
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
