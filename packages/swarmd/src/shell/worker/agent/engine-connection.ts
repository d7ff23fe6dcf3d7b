// One HTTP request to the local Docker Engine's socket.
import {
  type ClientRequest,
  type IncomingHttpHeaders,
  type IncomingMessage,
  request,
} from "node:http";
import { type Duplex, Readable, type Writable } from "node:stream";
import { buffer } from "node:stream/consumers";
import type { EngineRequestHead } from "@swarmkit/proto/types";
import { otherMarkers } from "@swarmkit/spec/labels";
import { drained } from "../../grpc/drained.ts";
import { isKeeper } from "../executor/volume-engine.ts";

/** The request headers that are forwarded to the engine. All others are dropped. */
const headersForEngine = ["accept", "content-type", "x-registry-auth", "x-registry-config"];
/** Hop-by-hop response headers, which are not forwarded. */
const ownHeaders: ReadonlySet<string> = new Set([
  "connection",
  "keep-alive",
  "transfer-encoding",
  "upgrade",
]);

const listPath = /^(\/v[\d.]+)?\/(containers\/json|images\/json|system\/df)(\?|$)/;

/** The engine's response, available as soon as its headers have arrived. */
export interface EngineResponse {
  readonly status: number;
  readonly headers: Readonly<Record<string, string>>;
  /** The response body. The stream fails if the engine closes the connection early. */
  readonly output: Readable;
  /** The writable side of an upgraded connection. */
  readonly input: Writable | undefined;
}

export class EngineConnection {
  readonly response: Promise<EngineResponse>;
  readonly #request: ClientRequest;
  readonly #signal: AbortSignal;
  readonly #isUpgrade: boolean;
  /** The remaining bytes of the request body, or Infinity for a chunked body. */
  #bodyBytes: number;

  /** `path` must already be validated. Aborting the signal closes the connection. */
  constructor(
    socketPath: string,
    { method, headers }: Pick<EngineRequestHead, "method" | "headers">,
    path: string,
    signal: AbortSignal,
  ) {
    this.#signal = signal;
    this.#isUpgrade = headers["upgrade"] !== undefined;
    const length = headers["content-length"];
    const isChunked = headers["transfer-encoding"] !== undefined;
    this.#bodyBytes = isChunked ? Infinity : Number(length ?? 0);
    const sent = Object.fromEntries(
      headersForEngine.flatMap((name) =>
        headers[name] === undefined ? [] : [[name, headers[name]]],
      ),
    );
    this.#request = request({
      socketPath,
      method,
      path,
      signal,
      agent: false,
      headers: {
        ...sent,
        ...(isChunked ? { "transfer-encoding": "chunked" } : { "content-length": this.#bodyBytes }),
        ...(this.#isUpgrade ? { connection: "Upgrade", upgrade: "tcp" } : {}),
      },
    });
    const response = toResponse(this.#request, signal);
    this.response = listPath.test(path) ? response.then(hideKeeper) : response;
    this.response.catch(() => undefined);
    if (this.#bodyBytes === 0) this.#request.end();
    else this.#request.flushHeaders();
  }

  /** Forwards the client's data with backpressure. Data that the engine does not accept is dropped. */
  async write(data: Uint8Array): Promise<void> {
    const own = data.subarray(0, this.#bodyBytes);
    if (own.length > 0) {
      this.#bodyBytes -= own.length;
      await this.#writeTo(this.#request, own);
      if (this.#bodyBytes === 0) this.#request.end();
    }
    if (own.length === data.length) return;
    // The engine drops data that arrives before it has accepted the upgrade.
    const { input } = await this.response;
    if (input !== undefined) await this.#writeTo(input, data.subarray(own.length));
  }

  /** Ends the input. An upgraded connection stays open in the other direction. */
  async end(): Promise<void> {
    if (!this.#request.writableEnded) this.#request.end();
    if (!this.#isUpgrade) return;
    const { input } = await this.response;
    input?.end();
  }

  async #writeTo(stream: Writable, data: Uint8Array): Promise<void> {
    if (stream.destroyed || stream.writableEnded) return;
    stream.write(data);
    await drained(stream, this.#signal);
  }
}

async function toResponse(sent: ClientRequest, signal: AbortSignal): Promise<EngineResponse> {
  const { promise, resolve, reject } = Promise.withResolvers<EngineResponse>();
  sent.on("error", reject);
  sent.once("response", (answer: IncomingMessage) => {
    const { statusCode: status = 0, headers } = answer;
    resolve({ status, headers: toHeaders(headers), output: answer, input: undefined });
  });
  sent.once("upgrade", (answer: IncomingMessage, socket: Duplex, head: Buffer) => {
    const { statusCode: status = 0, headers } = answer;
    if (head.length > 0) socket.unshift(head);
    // After the upgrade, aborting the request no longer closes the socket.
    signal.addEventListener("abort", () => socket.destroy(), { once: true });
    if (signal.aborted) socket.destroy();
    resolve({ status, headers: toHeaders(headers), output: socket, input: socket });
  });
  return await promise;
}

/** Clients and managers of every release would take the volume keeper for a container that blocks its volumes. */
async function hideKeeper(response: EngineResponse): Promise<EngineResponse> {
  if (response.status !== 200) return response;
  const body = await buffer(response.output);
  if (!body.includes(otherMarkers.volumeKeeper))
    return { ...response, output: Readable.from(body) };
  const visible: unknown = JSON.parse(body.toString(), (_, value: unknown) =>
    Array.isArray(value) ? value.filter((it) => !isKeeper(it ?? {})) : value,
  );
  const { "content-length": _, ...headers } = response.headers;
  return { ...response, headers, output: Readable.from(Buffer.from(JSON.stringify(visible))) };
}

function toHeaders(headers: IncomingHttpHeaders): Readonly<Record<string, string>> {
  const pairs = Object.entries(headers).flatMap(([name, value]) =>
    value === undefined || ownHeaders.has(name) ? [] : [[name, [value].flat().join(", ")] as const],
  );
  return Object.fromEntries(pairs);
}
