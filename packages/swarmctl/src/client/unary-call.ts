import { type Call, exchange } from "./exchange.ts";
import { FrameCollector } from "./frame.ts";
import type { Http2Connection } from "./http2/http2-connection.ts";

/** Makes a unary gRPC call. Throws RpcError or CliError. */
export async function callUnary(connection: Http2Connection, call: Call): Promise<Uint8Array> {
  const collector = new FrameCollector(call.replyBytesMax);
  for await (const piece of exchange(connection, { ...call, limited: "call" })) {
    collector.push(piece);
  }
  return collector.finish();
}
