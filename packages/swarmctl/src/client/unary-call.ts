import { FrameDecoder } from "@swarmkit/proto";
import { type Call, exchange } from "./exchange.ts";
import { splitMessages } from "./frame.ts";
import type { Http2Connection } from "./http2/http2-connection.ts";
import { RpcError } from "./rpc-error.ts";

/** Makes a unary gRPC call. Throws RpcError or CliError. */
export async function callUnary(connection: Http2Connection, call: Call): Promise<Uint8Array> {
  const max = call.replyBytesMax;
  const decoder = new FrameDecoder({ messageBytesMax: max });
  const tellTooLarge = (bytes: number): string =>
    `the response is at least ${bytes} bytes, and the limit is ${max}`;
  const messages: Uint8Array[] = [];
  for await (const piece of exchange(connection, { ...call, limited: "call" })) {
    messages.push(...splitMessages(decoder, piece, tellTooLarge));
    if (messages.length > 1) break;
  }
  const [message] = messages;
  if (message !== undefined && messages.length === 1 && decoder.isAtBoundary) return message;
  throw new RpcError("INTERNAL", "the response is not exactly one complete message");
}
