// The body of a node's answer to a search: responses, each after its length in 4 bytes.
import { getCodec } from "@swarmkit/proto";
import type { SearchLogsResponse } from "@swarmkit/proto/types";

const headerBytes = 4;
/** The default limit of gRPC clients. */
const frameBytesMax = 4 * 2 ** 20;

export function encodeFrame(response: SearchLogsResponse): Buffer {
  const message = getCodec("SearchLogsResponse").encode(response);
  const frame = Buffer.concat([Buffer.alloc(headerBytes), message]);
  frame.writeUInt32BE(message.length);
  return frame;
}

export async function* decodeFrames(
  body: AsyncIterable<Uint8Array>,
): AsyncIterable<SearchLogsResponse> {
  let rest: Buffer = Buffer.alloc(0);
  for await (const chunk of body) {
    rest = Buffer.concat([rest, chunk]);
    while (rest.length >= headerBytes) {
      const end = headerBytes + rest.readUInt32BE();
      if (end > frameBytesMax) throw new Error("the response is too large");
      if (rest.length < end) break;
      yield getCodec("SearchLogsResponse").decode(rest.subarray(headerBytes, end));
      rest = rest.subarray(end);
    }
  }
  if (rest.length > 0) throw new Error("the response is truncated");
}
