// A read-only registry on the loopback interface that serves one pushed image for the duration of one pull. The engine
// then decides which layers it lacks, verifies them, and resumes an interrupted download.
import { randomBytes, timingSafeEqual } from "node:crypto";
import { createServer, type IncomingMessage, type Server, type ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";
import { pipeline } from "node:stream/promises";
import { blobsOf, type Manifest, manifestMediaType } from "@swarmkit/spec/images";
import { listen } from "../../../base/net/listen.ts";

export interface ServedImage {
  readonly digest: string;
  readonly manifestText: string;
  readonly manifest: Manifest;
  readonly fetch: (
    digest: string,
    offset: number,
    signal: AbortSignal,
  ) => AsyncIterable<Uint8Array>;
}

const username = "swarmd";

export class LoopbackRegistry {
  /** The latest error in getting a blob. The engine sees only a closed connection. */
  failure: unknown;
  /** Whether the engine has connected. */
  isReached = false;
  readonly #image: ServedImage;
  /** Without a password, every user of the host could read the image. */
  readonly #password = randomBytes(24).toString("hex");
  readonly #server: Server = createServer(
    (request, response) => void this.#serve(request, response),
  );

  constructor(image: ServedImage) {
    this.#image = image;
    this.#server.once("connection", () => {
      this.isReached = true;
    });
  }

  /** Returns the address, and the credentials in the form that the engine takes. */
  async listen(): Promise<{ readonly address: string; readonly authentication: string }> {
    await listen(this.#server, { port: 0, host: "127.0.0.1" });
    const address = `127.0.0.1:${(this.#server.address() as AddressInfo).port}`;
    const login = JSON.stringify({ username, password: this.#password, serveraddress: address });
    return {
      address,
      authentication: Buffer.from(login)
        .toString("base64")
        .replaceAll("+", "-")
        .replaceAll("/", "_"),
    };
  }

  close(): void {
    this.#server.close();
    this.#server.closeAllConnections();
  }

  async #serve(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const { digest, manifest, manifestText } = this.#image;
    const [, kind, wanted] = /^\/v2\/.+\/(manifests|blobs)\/([^/?]+)/.exec(request.url ?? "") ?? [];
    const blob = blobsOf(manifest).find((other) => other.digest === wanted);
    response.setHeader("docker-distribution-api-version", "registry/2.0");
    if (!this.#isAuthorized(request))
      response.writeHead(401, { "www-authenticate": 'Basic realm="swarmd"' }).end();
    else if (request.method !== "GET" && request.method !== "HEAD") response.writeHead(405).end();
    else if (request.url === "/v2/") response.end();
    else if (wanted === digest) {
      const headers = {
        "content-type": manifestMediaType,
        "content-length": Buffer.byteLength(manifestText),
      };
      response.writeHead(200, { ...headers, "docker-content-digest": digest }).end(manifestText);
    } else if (kind === "blobs" && blob !== undefined)
      await this.#serveBlob(blob.digest, blob.size, request, response);
    else response.writeHead(404).end();
  }

  async #serveBlob(
    digest: string,
    size: number,
    request: IncomingMessage,
    response: ServerResponse,
  ): Promise<void> {
    const offset = Number(/^bytes=(\d+)-$/.exec(request.headers.range ?? "")?.[1] ?? 0);
    if (offset > 0 && offset >= size) return void response.writeHead(416).end();
    response.writeHead(offset > 0 ? 206 : 200, {
      "content-type": "application/octet-stream",
      "content-length": size - offset,
      "accept-ranges": "bytes",
      "docker-content-digest": digest,
      ...(offset > 0 && { "content-range": `bytes ${offset}-${size - 1}/${size}` }),
    });
    if (request.method === "HEAD") return void response.end();
    const closed = new AbortController();
    response.once("close", () => closed.abort());
    await pipeline(this.#fetch(digest, offset, closed.signal), response).catch(() => undefined);
  }

  async *#fetch(
    digest: string,
    offset: number,
    signal: AbortSignal,
  ): AsyncGenerator<Uint8Array, void, undefined> {
    try {
      yield* this.#image.fetch(digest, offset, signal);
    } catch (error) {
      if (!signal.aborted) this.failure = error;
      throw error;
    }
  }

  #isAuthorized({ headers }: IncomingMessage): boolean {
    const given = Buffer.from(headers.authorization ?? "");
    const expected = Buffer.from(`Basic ${btoa(`${username}:${this.#password}`)}`);
    return given.length === expected.length && timingSafeEqual(given, expected);
  }
}
