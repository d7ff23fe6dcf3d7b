// The body of a node's answer to a search: a sequence of responses, framed as in gRPC.
import { FrameDecoder, encodeFrame as frame, getCodec } from "@swarmkit/proto";
import type { SearchLogsResponse } from "@swarmkit/proto/types";
import { asBuffer } from "./records.ts";

/** The default limit of gRPC clients. */
const messageBytesMax = 4 * 2 ** 20;

export function encodeFrame(response: SearchLogsResponse): Buffer {
  return frame(getCodec("SearchLogsResponse").encodeTransient(response));
}

export async function* decodeFrames(
  body: AsyncIterable<Uint8Array>,
): AsyncIterable<SearchLogsResponse> {
  const decoder = new FrameDecoder({ messageBytesMax });
  for await (const chunk of body) {
    for (const message of decoder.push(asBuffer(chunk)))
      yield getCodec("SearchLogsResponse").decode(message);
  }
  if (!decoder.isAtBoundary) throw new Error("the response is truncated");
}
