/** A chunk of output from a command without a TTY. */
export interface OutputPiece {
  readonly stream: "stdout" | "stderr";
  readonly bytes: Uint8Array;
}

const headerBytes = 8;

/**
 * Demultiplexes Docker's attach stream. Each frame has a stream byte, three zero bytes, a four-byte length and the
 * payload. Data is yielded as it arrives, without waiting for a whole frame.
 */
export async function* splitFrames(
  chunks: AsyncIterable<Uint8Array>,
): AsyncGenerator<OutputPiece, void, undefined> {
  let header = Buffer.alloc(0);
  let remaining = 0;
  for await (const chunk of chunks) {
    for (let at = 0; at < chunk.length;) {
      if (remaining > 0) {
        const bytes = chunk.subarray(at, at + remaining);
        yield { stream: header[0] === 2 ? "stderr" : "stdout", bytes };
        remaining -= bytes.length;
        at += bytes.length;
        if (remaining === 0) header = Buffer.alloc(0);
        continue;
      }
      const more = chunk.subarray(at, at + headerBytes - header.length);
      header = Buffer.concat([header, more]);
      at += more.length;
      if (header.length < headerBytes) continue;
      remaining = header.readUInt32BE(4);
      if (remaining === 0) header = Buffer.alloc(0);
    }
  }
}
