// Splits a gRPC response into messages, and converts framing errors to RpcError.
import { type FrameDecoder, FrameError } from "@swarmkit/proto";
import { RpcError } from "./rpc-error.ts";

/** Returns the messages that this chunk completes. `tellTooLarge` describes a message that exceeds the limit. */
export function splitMessages(
  decoder: FrameDecoder,
  chunk: Buffer,
  tellTooLarge: (messageBytes: number) => string,
): readonly Uint8Array[] {
  try {
    return decoder.push(chunk);
  } catch (error) {
    if (!(error instanceof FrameError)) throw error;
    const { messageBytes } = error;
    if (messageBytes !== undefined) {
      throw new RpcError("RESOURCE_EXHAUSTED", tellTooLarge(messageBytes));
    }
    throw new RpcError("INTERNAL", "the response is compressed, but compression was not requested");
  }
}
