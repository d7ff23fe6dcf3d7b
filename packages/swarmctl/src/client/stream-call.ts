// A gRPC call with a streaming response. A slow reader applies backpressure to the manager.

import { FrameDecoder } from "@swarmkit/proto";
import { type Call, exchange } from "./exchange.ts";
import { splitMessages } from "./frame.ts";
import type { Http2Connection } from "./http2/http2-connection.ts";
import { RpcError } from "./rpc-error.ts";

/**
 * Like a unary call, but the size limit applies to each message and the timeout to each read, so a slow reader never
 * times out. Infinity disables the timeout.
 */
export interface StreamCall extends Call {
  /** Further request messages, sent as flow control allows. */
  readonly more?: AsyncIterable<Uint8Array>;
}

/** Makes the call. The iteration throws RpcError or CliError; ending it early cancels the call. */
export async function* callStream(
  connection: Http2Connection,
  call: StreamCall,
): AsyncGenerator<Uint8Array, void, undefined> {
  const max = call.replyBytesMax;
  const decoder = new FrameDecoder({ messageBytesMax: max });
  const tellTooLarge = (bytes: number): string =>
    `a message is ${bytes} bytes, and the limit is ${max}`;
  for await (const piece of exchange(connection, { ...call, limited: "each wait" })) {
    yield* splitMessages(decoder, piece, tellTooLarge);
  }
  if (!decoder.isAtBoundary)
    throw new RpcError("INTERNAL", "the response ended in the middle of a message");
}
