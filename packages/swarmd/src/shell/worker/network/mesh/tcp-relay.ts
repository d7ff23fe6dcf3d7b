// Relays TCP connections from IPv6 clients to the same published port over IPv4, which the kernel forwards into the
// routing mesh. Tasks therefore see this node's address as the source IP.
import { connect, createServer, isIPv6, type Server, type Socket } from "node:net";
import type { Millis } from "../../../../core/lib/time.ts";
import type { Logger } from "../../../base/log.ts";
import { listen } from "../../../base/net/listen.ts";

/** Maximum number of concurrent connections per node. Each uses two file descriptors. */
const connectionsMax = 1000;
/** The idle time after which TCP keepalive probes start. */
const silenceMsMax: Millis = 60_000;

const behaviour = {
  allowHalfOpen: true,
  noDelay: true,
  keepAlive: true,
  keepAliveInitialDelay: silenceMsMax,
} as const;

export class TcpRelay {
  readonly #log: Logger;
  readonly #clients = new Set<Socket>();
  #isFull = false;

  constructor(log: Logger) {
    this.#log = log;
  }

  /** Listens on all addresses. Rejects if the port is in use on any of them. */
  async listen(port: number): Promise<Server> {
    const server = createServer(behaviour, (client) => this.take(client, port));
    // Without an address, Node listens on both IPv6 and IPv4, or only on IPv4 if IPv6 is unavailable.
    await listen(server, { port });
    return server;
  }

  /** Connects a client to the same port over IPv4. */
  take(client: Socket, port: number): void {
    // IPv4 clients arrive here only while the kernel is not forwarding the port. Relaying them would loop.
    if (!isByIpv6(client) || !this.#hasRoom()) {
      client.resetAndDestroy();
      return;
    }
    this.#clients.add(client);
    client.once("close", () => this.#clients.delete(client));
    const task = connect({ ...behaviour, host: "127.0.0.1", port });
    handOn(client, task);
    handOn(task, client);
  }

  /** Resets all connections. */
  close(): void {
    for (const client of this.#clients) client.resetAndDestroy();
  }

  #hasRoom(): boolean {
    const isFull = this.#clients.size >= connectionsMax;
    if (isFull && !this.#isFull) {
      this.#log.warn("too many connections from IPv6 clients; refusing new ones", {
        connectionsMax,
      });
    }
    this.#isFull = isFull;
    return !isFull;
  }
}

function isByIpv6({ remoteAddress = "" }: Socket): boolean {
  return isIPv6(remoteAddress) && !remoteAddress.startsWith("::ffff:");
}

/** Forwards data, half-close and reset from one socket to the other. */
function handOn(from: Socket, to: Socket): void {
  from.pipe(to);
  // An error is always followed by a close event.
  from.on("error", () => undefined);
  from.once("close", () => {
    if (from.readableEnded && from.writableFinished) return;
    if (to.connecting) to.destroy();
    else to.resetAndDestroy();
  });
}
