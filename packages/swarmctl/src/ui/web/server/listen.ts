// The HTTP and WebSocket listener of both web servers.
import { once } from "node:events";
import { createServer, type IncomingMessage, type RequestListener, STATUS_CODES } from "node:http";
import type { AddressInfo } from "node:net";
import type { Duplex } from "node:stream";
import { type WebSocket, WebSocketServer } from "ws";
import { messageBytesMax, socketPath } from "../protocol/messages.ts";

/** Leaves room for HTTP requests while all WebSockets are in use. */
const spareConnectionsPerSocket = 3;
/** Does not apply to WebSockets. */
const idleTimeoutMs = 30_000;

export interface ListenOptions {
  /** Undefined for all addresses. */
  readonly host: string | undefined;
  /** 0 selects a free port. */
  readonly port: number;
  readonly socketsMax: number;
  readonly onRequest: RequestListener;
  /** Returns the function that serves the WebSocket, or the status with which to refuse it. */
  readonly admit: (request: IncomingMessage) => number | ((socket: WebSocket) => void);
}

export interface Listener {
  readonly port: number;
  /** Disconnects all pages, which closes their logs and consoles. */
  close(): Promise<void>;
}

/** Rejects with the system's error if it cannot listen. */
export async function listen(options: ListenOptions): Promise<Listener> {
  const { admit, onRequest, socketsMax } = options;
  // Browsers send no pings, and pongs would bypass the limit on buffered output.
  const sockets = new WebSocketServer({
    noServer: true,
    maxPayload: messageBytesMax,
    autoPong: false,
  });
  const server = createServer(onRequest);
  server.maxConnections = socketsMax * (1 + spareConnectionsPerSocket);
  server.timeout = idleTimeoutMs;
  server.on("upgrade", (request, stream, head) => {
    const serve = admit(request);
    if (typeof serve === "number") return refuse(stream, serve);
    if (request.url !== socketPath) return refuse(stream, 404);
    if (sockets.clients.size >= socketsMax) return refuse(stream, 503);
    sockets.handleUpgrade(request, stream, head, serve);
  });
  await once(server.listen(options.port, options.host), "listening");
  return {
    port: (server.address() as AddressInfo).port,
    close: async () => {
      const closed = [server, sockets].map((each) => new Promise((resolve) => each.close(resolve)));
      server.closeAllConnections();
      for (const socket of sockets.clients) socket.terminate();
      await Promise.all(closed);
    },
  };
}

function refuse(stream: Duplex, status: number): void {
  const destroy = (): void => void stream.destroy();
  stream.on("error", destroy);
  stream.end(`HTTP/1.1 ${status} ${STATUS_CODES[status]}\r\nConnection: close\r\n\r\n`, destroy);
}
