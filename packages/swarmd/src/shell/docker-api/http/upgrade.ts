// Hijacked connections, which Docker clients use for a container's standard input and output.
import type { Socket } from "node:net";
import { pipeline } from "node:stream/promises";
import type { Answer } from "./answer.ts";

/** Yields the client's input, starting with `head`. The socket stays open for output after the input ends. */
export async function* readOn(
  socket: Socket,
  head: Buffer,
): AsyncGenerator<Uint8Array, void, undefined> {
  if (head.length > 0) yield head;
  yield* socket.iterator({ destroyOnReturn: false }) as AsyncIterable<Buffer>;
}

export async function sendUpgraded(
  socket: Socket,
  { body = "", contentType }: Answer,
): Promise<void> {
  const type = contentType === undefined ? [] : [`Content-Type: ${contentType}`];
  const head = ["HTTP/1.1 101 UPGRADED", ...type, "Connection: Upgrade", "Upgrade: tcp"];
  socket.write(`${head.join("\r\n")}\r\n\r\n`);
  if (typeof body === "string") socket.end(body);
  else await pipeline(body, socket);
}
