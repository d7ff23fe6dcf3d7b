// DNS over TCP (RFC 7766): length-prefixed messages on a bounded number of connections.
import type { Server, Socket } from "node:net";
import type { Millis } from "../../core/lib/time.ts";
import { trackConnections } from "../base/net/listen.ts";
import { withLength } from "./dns-message.ts";

export const connectionsMax = 100;
const idleConnectionMs: Millis = 15_000;

type Respond = (query: Buffer, clientAddress: string) => Promise<Buffer | undefined>;

/** Returns a function that closes the server and its connections. */
export function serveConnections(server: Server, respond: Respond): () => void {
  server.maxConnections = connectionsMax;
  server.on("connection", (connection) => void answerConnection(connection, respond));
  return trackConnections(server);
}

async function answerConnection(connection: Socket, respond: Respond): Promise<void> {
  const address = connection.remoteAddress ?? "";
  connection.on("error", () => undefined);
  connection.setTimeout(idleConnectionMs, () => connection.destroy());
  let waiting = Buffer.alloc(0);
  try {
    for await (const chunk of connection as AsyncIterable<Buffer>) {
      waiting = Buffer.concat([waiting, chunk]);
      while (waiting.length >= 2 && waiting.length >= 2 + waiting.readUInt16BE(0)) {
        const end = 2 + waiting.readUInt16BE(0);
        const response = await respond(waiting.subarray(2, end), address);
        // Waiting for the write keeps a client that does not read from filling memory.
        if (response) await new Promise((done) => connection.write(withLength(response), done));
        waiting = waiting.subarray(end);
      }
    }
  } catch {
    // The client has disconnected.
  }
  connection.destroy();
}
