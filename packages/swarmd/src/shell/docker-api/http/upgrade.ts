// Hijacked connections, which Docker clients use for a container's standard input and output.
import type { IncomingMessage } from "node:http";
import type { Socket } from "node:net";
import { pipeline } from "node:stream/promises";
import { setTimeout } from "node:timers/promises";
import type { Millis } from "../../../core/lib/time.ts";
import type { Answer } from "./answer.ts";

/**
 * docker-py reads the headers through a buffer and the stream from the raw socket, so it loses output that arrives
 * together with the headers. An engine sends them apart, but proxying can bring them together.
 */
const pythonGapMs: Millis = 50;

/** Yields the request's body, `head`, and the client's further input. The socket stays open for output after that. */
export async function* readOn(
  request: IncomingMessage,
  socket: Socket,
  head: Buffer,
): AsyncGenerator<Uint8Array, void, undefined> {
  yield* request.iterator({ destroyOnReturn: false }) as AsyncIterable<Buffer>;
  if (head.length > 0) yield head;
  yield* socket.iterator({ destroyOnReturn: false }) as AsyncIterable<Buffer>;
}

export async function sendUpgraded(
  { headers }: IncomingMessage,
  socket: Socket,
  { body = "", contentType }: Answer,
): Promise<void> {
  const type = contentType === undefined ? [] : [`Content-Type: ${contentType}`];
  const head = ["HTTP/1.1 101 UPGRADED", ...type, "Connection: Upgrade", "Upgrade: tcp"];
  socket.write(`${head.join("\r\n")}\r\n\r\n`);
  if (headers["user-agent"]?.startsWith("docker-sdk-python")) await setTimeout(pythonGapMs);
  if (typeof body === "string") socket.end(body);
  else await pipeline(body, socket);
}
