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
    // Only the pages that are filled take memory.
    const bytes = Buffer.alloc(bytesMax + 1);
    for (let length = 0; length <= bytesMax; ) {
      const count = readSync(descriptor, bytes, length, bytes.length - length, null);
      if (count === 0) return Buffer.from(bytes.subarray(0, length));
      length += count;
    }
    throw new FileTooLarge(bytesMax);
  } finally {
    closeSync(descriptor);
  }
}
