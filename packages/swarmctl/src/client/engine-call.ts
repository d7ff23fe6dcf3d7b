// HTTP requests to a node's Docker Engine, proxied by a manager.
import type { DeepPartial, EngineAnswer, EngineRequest } from "@swarmkit/proto/types";
import { connectionLost } from "./call-errors.ts";

/** An HTTP request to the engine. */
export interface EngineCall {
  readonly nodeId: string;
  readonly method: "GET" | "HEAD" | "POST" | "PUT" | "DELETE";
  /** Includes the query string. */
  readonly path: string;
  /** Sent as JSON. */
  readonly content?: object;
  /**
   * Upgrades the connection and streams these bytes to the engine after the request. The response can continue after
   * the input ends.
   */
  readonly input?: AsyncIterable<Uint8Array>;
  /** A tar archive to stream as the request body. */
  readonly upload?: AsyncIterable<Uint8Array>;
  /** Disables the timeout, because the duration depends on the amount of data. */
  readonly isTransfer?: boolean;
}

export interface EngineReply {
  /** The HTTP status, 101 for an upgraded connection. */
  readonly status: number;
  /** The response headers that the node passes on, with lowercase names. */
  readonly headers: Readonly<Record<string, string>>;
  /** The response body. Throws like a call if the stream is interrupted. */
  readonly body: AsyncIterable<Uint8Array>;
}

/** Largest chunk that a node accepts, in bytes. */
const pieceBytesMax = 32 * 1024;

/** Splits a request into its head message and the messages that follow. */
export function toEngineRequests({ nodeId, method, path, content, input, upload }: EngineCall): {
  readonly first: DeepPartial<EngineRequest>;
  readonly more: AsyncIterable<DeepPartial<EngineRequest>>;
} {
  const body = content === undefined ? undefined : Buffer.from(JSON.stringify(content));
  const headers = {
    ...(body && { "content-type": "application/json", "content-length": String(body.length) }),
    ...(upload && { "content-type": "application/x-tar", "transfer-encoding": "chunked" }),
    ...(input && { connection: "Upgrade", upgrade: "tcp" }),
  };
  async function* more(): AsyncGenerator<DeepPartial<EngineRequest>, void, undefined> {
    if (body !== undefined) yield* toPieces(body);
    for await (const bytes of input ?? upload ?? []) yield* toPieces(bytes);
    yield { end: {} };
  }
  return { first: { head: { nodeId, method, path, headers } }, more: more() };
}

function* toPieces(bytes: Uint8Array): Generator<DeepPartial<EngineRequest>, void, undefined> {
  for (let at = 0; at < bytes.length; at += pieceBytesMax) {
    yield { data: bytes.subarray(at, at + pieceBytesMax) };
  }
}

/** Waits for the head of the engine's response. */
export async function readEngineReply(
  answers: AsyncGenerator<EngineAnswer, void, undefined>,
): Promise<EngineReply> {
  const first = await answers.next();
  const head = first.done ? undefined : first.value.head;
  if (head === undefined) throw connectionLost(undefined);
  async function* body(): AsyncGenerator<Uint8Array, void, undefined> {
    for await (const { data } of answers) if (data !== undefined) yield data;
  }
  return { status: head.status, headers: head.headers, body: body() };
}
