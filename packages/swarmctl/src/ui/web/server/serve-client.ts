// Serves swarmctl to anybody. The service has no writable directory, so each package is made once, on its first request,
// and all downloads share that copy in memory.
import type { IncomingMessage, ServerResponse } from "node:http";
import type { Socket } from "node:net";
import { pipeline } from "node:stream/promises";
import { setImmediate } from "node:timers/promises";
import { type ClientKind, clientPaths } from "../../../view-model/client-downloads.ts";
import type { ClientPackage } from "./pack-client.ts";
import { reply, securityHeaders } from "./serve-http.ts";

export type PackClient = (kind: ClientKind) => Promise<ClientPackage>;

/** Far below the listener's limit, so that downloads cannot take the connections of the page. */
export const downloadsMax = 32;
const downloadTimeoutMs = 15 * 60_000;

export class ClientDownloads {
  readonly #pack: PackClient;
  readonly #packages = new Map<ClientKind, Promise<ClientPackage>>();
  /** Connections are counted, because a pipelined response has no event when its connection is lost. */
  readonly #sockets = new Set<Socket>();

  constructor(pack: PackClient) {
    this.#pack = pack;
  }

  /** Returns false if the request is for something else. */
  serve(request: IncomingMessage, response: ServerResponse): boolean {
    const [path] = (request.url ?? "").split("?");
    const kind = (Object.keys(clientPaths) as ClientKind[]).find((it) => clientPaths[it] === path);
    if (kind === undefined || (request.method !== "GET" && request.method !== "HEAD")) return false;
    response.setHeader("connection", "close");
    if (this.#admit(request.socket)) {
      this.#send(kind, request, response).catch(() => response.destroy());
    } else {
      response.setHeader("retry-after", 10);
      reply(response, 503, "There are too many downloads; try again in a few seconds.\n");
    }
    return true;
  }

  #admit(socket: Socket): boolean {
    if (this.#sockets.size >= downloadsMax || this.#sockets.has(socket)) return false;
    this.#sockets.add(socket);
    const deadline = setTimeout(() => socket.destroy(), downloadTimeoutMs);
    socket.once("close", () => {
      clearTimeout(deadline);
      this.#sockets.delete(socket);
    });
    return true;
  }

  async #send(kind: ClientKind, request: IncomingMessage, response: ServerResponse): Promise<void> {
    const { socket } = request;
    const idleTimeoutMs = socket.timeout ?? 0;
    // On a busy node, packing can take longer than a connection may be idle.
    socket.setTimeout(0);
    const packing = this.#packages.get(kind) ?? this.#pack(kind);
    this.#packages.set(kind, packing);
    const packed = await packing.catch(String);
    socket.setTimeout(idleTimeoutMs);
    if (typeof packed === "string") {
      // The cause may be temporary, such as a lack of file descriptors.
      this.#packages.delete(kind);
      const remedy =
        "ask an administrator to run 'swarmctl web enable' from a complete installation";
      return reply(response, 500, `Cannot pack swarmctl: ${packed}; ${remedy}.\n`);
    }
    const etag = `"${packed.digest}"`;
    const headers = { ...securityHeaders, "cache-control": "no-cache", etag };
    if (request.headers["if-none-match"]?.includes(etag))
      return void response.writeHead(304, headers).end();
    response.writeHead(200, {
      ...headers,
      "content-type": "application/octet-stream",
      // Clients detect a truncated download by its length.
      "content-length": packed.chunks.reduce((total, { length }) => total + length, 0),
    });
    await pipeline(request.method === "HEAD" ? [] : interleave(packed.chunks), response);
  }
}

/** Writes to a fast client complete synchronously, so its download would otherwise hold the event loop. */
async function* interleave(chunks: readonly Uint8Array[]): AsyncGenerator<Uint8Array> {
  for (const chunk of chunks) yield await setImmediate(chunk);
}
