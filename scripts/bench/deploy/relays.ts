// Relays between a CLI and its manager: one that counts requests, and one that adds the delay of a distant link.
import { once } from "node:events";
import { type AddressInfo, connect, createServer, type Server, type Socket } from "node:net";
import { setTimeout as pause } from "node:timers/promises";

const http2Preface = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n";
const frameHeadBytes = 9;
const headersFrame = 1;

/** Counts the HTTP/1.1 and HTTP/2 requests that `use` makes to a Unix socket, through another one at `path`. */
export async function countRequests(
  { path, target }: { readonly path: string; readonly target: string },
  use: () => Promise<unknown>,
): Promise<number> {
  const connections: Buffer[][] = [];
  const server = createServer((client) => {
    const chunks: Buffer[] = [];
    connections.push(chunks);
    const upstream = connect(target);
    client.on("data", (chunk: Buffer) => chunks.push(chunk));
    client.pipe(upstream).pipe(client);
    client.on("error", () => upstream.destroy());
    upstream.on("error", () => client.destroy());
  });
  await once(server.listen(path), "listening");
  try {
    await use();
  } finally {
    server.close();
  }
  return connections.reduce((sum, chunks) => sum + countIn(Buffer.concat(chunks)), 0);
}

function countIn(bytes: Buffer): number {
  const text = bytes.toString("latin1");
  if (!text.startsWith(http2Preface)) return text.split(" HTTP/1.1\r\n").length - 1;
  let count = 0;
  for (let at = http2Preface.length; at + frameHeadBytes <= bytes.length;) {
    if (bytes[at + 3] === headersFrame) count += 1;
    at += frameHeadBytes + bytes.readUIntBE(at, 3);
  }
  return count;
}

/**
 * Forwards TCP connections to a port of the same address, with half of the round trip in each direction and a whole one
 * for the handshake. netem would also delay the acknowledgments, but many kernels lack it.
 */
export async function startDelayingRelay(
  target: { readonly host: string; readonly port: number },
  roundTripMs: number,
): Promise<{ readonly port: number; readonly server: Server }> {
  const options = { allowHalfOpen: true, noDelay: true };
  const server = createServer(options, async (client) => {
    const oneWayMs = roundTripMs / 2;
    const opening = pause(roundTripMs + oneWayMs).then(() => connect({ ...target, ...options }));
    delay(client, opening, oneWayMs);
    delay(await opening, Promise.resolve(client), oneWayMs);
  });
  await once(server.listen(0, target.host), "listening");
  return { port: (server.address() as AddressInfo).port, server };
}

function delay(from: Socket, to: Promise<Socket>, delayMs: number): void {
  // Timers with the same delay fire in order.
  const later = (pass: (socket: Socket) => void): void =>
    void setTimeout(() => to.then(pass), delayMs);
  from.on("data", (chunk) => later((socket) => socket.write(chunk)));
  from.on("end", () => later((socket) => socket.end()));
  from.on("error", () => later((socket) => socket.destroy()));
}
