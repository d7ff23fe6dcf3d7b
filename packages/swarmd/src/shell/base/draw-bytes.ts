import { randomFillSync } from "node:crypto";

/** Random bytes are fetched in bulk, because the overhead of many small requests would dominate. */
const pool = new Uint8Array(4096);
let position = pool.length;

/** Returns up to 4096 random bytes for values that are unique but not secret, such as IDs and nonces. */
export function drawBytes(count: number): Uint8Array {
  if (position + count > pool.length) {
    randomFillSync(pool);
    position = 0;
  }
  position += count;
  return pool.slice(position - count, position);
}
