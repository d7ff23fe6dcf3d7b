import { setImmediate } from "node:timers/promises";

/** Bytes copied per event loop iteration, which takes one or two milliseconds. */
const sliceBytes = 4 * 1024 * 1024;

/** Concatenates large buffers, yielding to the event loop between slices. */
export async function concatInSlices(parts: readonly Uint8Array[]): Promise<Uint8Array> {
  const [only] = parts;
  if (only !== undefined && parts.length === 1) return only;
  // Not zeroed: every byte is written below.
  const whole = Buffer.allocUnsafeSlow(parts.reduce((bytes, part) => bytes + part.length, 0));
  let copied = 0;
  let sliceEnd = sliceBytes;
  for (const part of parts) {
    whole.set(part, copied);
    copied += part.length;
    if (copied < sliceEnd) continue;
    await setImmediate();
    sliceEnd = copied + sliceBytes;
  }
  return new Uint8Array(whole.buffer, whole.byteOffset, whole.length);
}
