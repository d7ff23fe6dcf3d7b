// Reads files that an operator provides. The limit applies to the bytes that arrive, because a pipe or a device has no
// size that could be checked first.
import { closeSync, createReadStream, openSync, readSync } from "node:fs";
import { buffer } from "node:stream/consumers";

/** The limit for certificates, keys and the settings of other programs. */
const hostFileBytesMax: number = 16 * 2 ** 20;

export class FileTooLarge extends Error {
  constructor(bytesMax: number) {
    super(`it is larger than ${bytesMax} bytes`);
  }
}

/** Rejects with FileTooLarge or the system's error. */
export async function readBoundedFile(
  path: string,
  bytesMax: number = hostFileBytesMax,
): Promise<Buffer> {
  // `end` is inclusive, so this reads one byte too many if there is one.
  const bytes = await buffer(createReadStream(path, { end: bytesMax }));
  if (bytes.length > bytesMax) throw new FileTooLarge(bytesMax);
  return bytes;
}

/** Throws FileTooLarge or the system's error. */
export function readBoundedFileSync(path: string, bytesMax: number = hostFileBytesMax): Buffer {
  const descriptor = openSync(path, "r");
  try {
    // A buffer as large as the limit would trigger a full garbage collection every few calls.
    const chunk = Buffer.alloc(64 * 1024);
    const parts: Buffer[] = [];
    for (let length = 0; length <= bytesMax;) {
      const count = readSync(descriptor, chunk);
      if (count === 0) return Buffer.concat(parts);
      parts.push(Buffer.from(chunk.subarray(0, count)));
      length += count;
    }
    throw new FileTooLarge(bytesMax);
  } finally {
    closeSync(descriptor);
  }
}
