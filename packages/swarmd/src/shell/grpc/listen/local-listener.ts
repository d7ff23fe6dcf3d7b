// The control socket. It serves both TLS, which Go clients expect, and unencrypted HTTP/2, distinguished by the first
// byte. Access is controlled by file permissions, so no client certificate is requested.

import type { ServerHttp2Stream } from "node:http2";
import { createServer, type Server as NetServer, type Socket } from "node:net";
import type { Duplex } from "node:stream";
import { createSecureContext, type SecureContext, TLSSocket } from "node:tls";
import type { Server } from "@grpc/grpc-js";
import type { Load } from "../../../core/lib/load.ts";
import type { Millis } from "../../../core/lib/time.ts";
import type { Logger } from "../../base/log.ts";
import { listenOnSocket } from "../../base/net/unix-socket.ts";
import type { ServerIdentity } from "../../tls/server-identity.ts";
import { exchangeWindowBytes, isUploadPath } from "../exchange-traffic.ts";
import { createInjector, type Inject } from "../server/injector.ts";
import { repairAuthority } from "./authority-repair.ts";
import { growWindowWith } from "./growing-window.ts";

/** First byte of a TLS connection: a handshake record. */
const tlsHandshake = 0x16;
/** Maximum number of concurrent connections. */
const connectionsMax = 1024;

export interface LocalListenerOptions {
  readonly path: string;
  /** GID of the group that may connect. Defaults to the group of this process. */
  readonly group?: number | undefined;
  readonly identity: ServerIdentity;
  readonly log: Logger;
}

export class LocalListener {
  readonly #server: NetServer;
  readonly #path: string;
  readonly #group: number | undefined;
  readonly #connections = new Set<Duplex>();
  readonly #inject: Inject;
  /** The connections that wait for `serve`; undefined once it has been called. */
  #waiting: Set<Socket> | undefined = new Set();
  #secureContext: SecureContext;
  readonly #log: Logger;

  constructor(grpcServer: Server, options: LocalListenerOptions) {
    this.#path = options.path;
    this.#group = options.group;
    this.#log = options.log;
    this.#inject = createInjector(grpcServer, options.log, growUploadWindow);
    this.#secureContext = toSecureContext(options.identity);
    this.#server = createServer((socket) => this.#accept(socket));
    this.#server.maxConnections = connectionsMax;
  }

  /** Sets the certificate for new connections. */
  setIdentity(identity: ServerIdentity): void {
    this.#secureContext = toSecureContext(identity);
  }

  /** Starts listening, replacing a stale socket file. Clients wait until `serve` is called. */
  async listen(): Promise<void> {
    await listenOnSocket(this.#server, {
      path: this.#path,
      group: this.#group,
      name: "control socket",
      flag: "--listen-control-api",
      groupFlag: "--control-socket-group",
    });
    this.#server.on("error", (error) => {
      this.#log.warn("failed to accept a control connection", { reason: error.message });
    });
  }

  /** Starts serving calls, including those of the clients that have been waiting. */
  serve(): void {
    const waiting = this.#waiting ?? [];
    this.#waiting = undefined;
    for (const socket of waiting) this.#serve(socket);
  }

  get load(): Load {
    return { name: "control-connections", used: this.#connections.size, max: connectionsMax };
  }

  /** Like `close`, but gives clients time to receive their responses and disconnect. */
  async drain(spanMs: Millis): Promise<void> {
    const timer = setTimeout(() => this.close(), spanMs);
    await new Promise<void>((done) => this.#server.close(() => done()));
    clearTimeout(timer);
  }

  /** Stops listening, removes the socket file and closes all connections. */
  close(): void {
    this.#server.close();
    for (const connection of this.#connections) connection.destroy();
  }

  #accept(socket: Socket): void {
    this.#track(socket);
    if (this.#waiting === undefined) {
      this.#serve(socket);
      return;
    }
    this.#waiting.add(socket);
    socket.once("close", () => this.#waiting?.delete(socket));
  }

  #serve(socket: Socket): void {
    socket.once("readable", () => {
      const head: Buffer | null = socket.read(1);
      if (head === null) {
        socket.destroy();
        return;
      }
      socket.unshift(head);
      // Only third-party clients use TLS, and only they need the `:authority` repair.
      this.#inject(head[0] === tlsHandshake ? repairAuthority(this.#secure(socket)) : socket);
    });
  }

  #secure(socket: Socket): TLSSocket {
    const secured = new TLSSocket(socket, {
      isServer: true,
      secureContext: this.#secureContext,
      ALPNProtocols: ["h2"],
    });
    this.#track(secured);
    return secured;
  }

  #track(connection: Duplex): void {
    this.#connections.add(connection);
    connection.on("error", (error) => {
      this.#log.debug("control connection failed", { reason: error.message });
    });
    connection.once("close", () => this.#connections.delete(connection));
  }
}

/** A client may reach this socket through ssh, from far away. */
function growUploadWindow(stream: ServerHttp2Stream, path: string | undefined): void {
  const { session } = stream;
  if (session !== undefined && isUploadPath(path))
    growWindowWith(stream, session, exchangeWindowBytes);
}

function toSecureContext({ certificatePem, keyPem }: ServerIdentity): SecureContext {
  return createSecureContext({ cert: certificatePem, key: keyPem, minVersion: "TLSv1.2" });
}
