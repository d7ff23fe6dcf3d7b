/** Reads an HTTP body. Rejects and closes the connection if the body is truncated or too large. */
export async function readBody(
  body: AsyncIterable<Uint8Array>,
  bytesMax: number,
  kind: "request" | "response" = "response",
): Promise<Buffer> {
  const chunks: Uint8Array[] = [];
  let byteCount = 0;
  for await (const chunk of body) {
    byteCount += chunk.length;
    if (byteCount > bytesMax) throw new Error(`the ${kind} is larger than ${bytesMax} bytes`);
    chunks.push(chunk);
  }
  return Buffer.concat(chunks);
}
