// The server of `swarmctl web`. Whoever has its key controls the swarm, and every local user and every website in the
// user's browser can reach its port.
import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { createServer, STATUS_CODES } from "node:http";
import type { AddressInfo } from "node:net";
import type { Duplex } from "node:stream";
import { WebSocketServer } from "ws";
import type { ViewSession } from "../../model/session.ts";
import { messageBytesMax, type ServerInfo, socketPath } from "../protocol/messages.ts";
import type { PageAssets } from "./page-assets.ts";
import { isSameOrigin, serveHttp } from "./serve-http.ts";
import { serveSocket } from "./serve-socket.ts";

const address = "127.0.0.1";
const keyBytes = 24;
/** One for each browser tab. */
export const socketsMax = 32;
const connectionsMax = 128;
/** Does not apply to WebSockets. */
const idleTimeoutMs = 30_000;

export interface WebOptions extends ServerInfo {
  readonly session: ViewSession;
  /** 0 selects a free port. */
  readonly port: number;
}

export interface WebServer {
  /** Has the key in its fragment, which browsers do not send in requests. */
  readonly url: string;
  /** Disconnects all pages, which closes their logs and consoles. */
  close(): Promise<void>;
}

/** Rejects with the system's error if it cannot listen. */
export async function startWebServer(
  options: WebOptions & { readonly assets: PageAssets },
): Promise<WebServer> {
  const { session, assets, isReadOnly, target } = options;
  const key = randomBytes(keyBytes).toString("hex");
  // Browsers send no pings, and pongs would bypass the limit on buffered output.
  const sockets = new WebSocketServer({
    noServer: true,
    maxPayload: messageBytesMax,
    autoPong: false,
  });
  const server = createServer((request, response) => serveHttp(request, response, assets));
  server.maxConnections = connectionsMax;
  server.timeout = idleTimeoutMs;
  server.on("upgrade", (request, stream, head) => {
    if (!isSameOrigin(request) || request.headers.origin === undefined) return refuse(stream, 403);
    if (request.url !== socketPath) return refuse(stream, 404);
    if (sockets.clients.size >= socketsMax) return refuse(stream, 503);
    sockets.handleUpgrade(request, stream, head, (socket) =>
      serveSocket(socket, session, { isReadOnly, target }, key),
    );
  });
  await once(server.listen(options.port, address), "listening");
  const { port } = server.address() as AddressInfo;
  return {
    url: `http://${address}:${port}/#key=${key}`,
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
