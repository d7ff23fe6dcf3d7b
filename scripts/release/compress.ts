import { promisify } from "node:util";
import { gzip } from "node:zlib";

const gzipLater = promisify(gzip);

/**
 * Compresses with gzip. The header has no name or timestamp, so the output is reproducible. Higher levels do not help
 * here.
 */
export async function compress(chunks: readonly Uint8Array[]): Promise<Uint8Array> {
  return await gzipLater(Buffer.concat(chunks), { level: 6 });
}
