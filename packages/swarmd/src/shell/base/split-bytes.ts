/** Splits bytes into views of at most `pieceBytesMax` bytes, without copying. */
export function* splitBytes(
  bytes: Uint8Array,
  pieceBytesMax: number,
): Generator<Uint8Array, void, undefined> {
  for (let at = 0; at < bytes.length; at += pieceBytesMax) {
    yield bytes.subarray(at, at + pieceBytesMax);
  }
}
