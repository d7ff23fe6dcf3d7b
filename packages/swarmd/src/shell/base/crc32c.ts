/**
 * CRC-32C (Castagnoli, reflected polynomial 0x82F63B78), the checksum used in etcd's log. `node:zlib` supports only the
 * IEEE polynomial. This implementation uses slicing-by-8.
 */
const polynomial = 0x82f63b78;
const tables = makeTables();

/**
 * Updates `crc` with `bytes`: `crc32c(b, crc32c(a))` is the checksum of a followed by b. The initial value is 0. The
 * result is an unsigned 32-bit integer.
 */
export function crc32c(bytes: Uint8Array, crc = 0): number {
  const words = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
  let state = ~crc;
  let position = 0;
  const wholeEnd = bytes.length - (bytes.length % 8);
  for (; position < wholeEnd; position += 8) {
    state ^= words.getInt32(position, true);
    const high = words.getInt32(position + 4, true);
    state =
      at(7, state) ^
      at(6, state >>> 8) ^
      at(5, state >>> 16) ^
      at(4, state >>> 24) ^
      at(3, high) ^
      at(2, high >>> 8) ^
      at(1, high >>> 16) ^
      at(0, high >>> 24);
  }
  for (; position < bytes.length; position += 1) {
    state = (state >>> 8) ^ at(0, state ^ (bytes[position] as number));
  }
  return ~state >>> 0;
}

function at(table: number, index: number): number {
  return tables[(table << 8) | (index & 0xff)] as number;
}

/** Eight tables of 256 entries in one array. Table k holds the CRC contribution of a byte followed by k more bytes. */
function makeTables(): Int32Array {
  return Int32Array.from({ length: 8 * 256 }, (_, position) => {
    const bitCount = 8 * ((position >> 8) + 1);
    let state = position & 0xff;
    for (let bit = 0; bit < bitCount; bit += 1)
      state = (state >>> 1) ^ (state & 1 ? polynomial : 0);
    return state;
  });
}
