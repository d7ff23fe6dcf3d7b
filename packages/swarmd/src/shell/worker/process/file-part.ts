import { closeSync, openSync, readSync, statSync } from "node:fs";

/** Returns a file's size in bytes, or 0 if it does not exist. */
export function sizeOf(path: string): number {
  return statSync(path, { throwIfNoEntry: false })?.size ?? 0;
}

/** Reads up to `bytesMax` bytes of a file, starting at an offset. */
export function readPart(
  path: string,
  { offset, bytesMax }: { readonly offset: number; readonly bytesMax: number },
): Buffer {
  const count = Math.min(bytesMax, sizeOf(path) - offset);
  if (count <= 0) return Buffer.alloc(0);
  const descriptor = openSync(path, "r");
  try {
    const bytes = Buffer.alloc(count);
    return bytes.subarray(0, readSync(descriptor, bytes, 0, count, offset));
  } finally {
    closeSync(descriptor);
  }
}
