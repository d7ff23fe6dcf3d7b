/**
 * CRC-32C (Castagnoli, reflected polynomial 0x82F63B78), the checksum used in etcd's log. `node:zlib` supports only the
 * IEEE polynomial. This implementation uses slicing-by-8.
 */
const polynomial = 0x82f63b78;
const tables = makeTables();
const [table0, table1, table2, table3, table4, table5, table6, table7] = tables;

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
      at(table7, state) ^
      at(table6, state >>> 8) ^
      at(table5, state >>> 16) ^
      at(table4, state >>> 24) ^
      at(table3, high) ^
      at(table2, high >>> 8) ^
      at(table1, high >>> 16) ^
      at(table0, high >>> 24);
  }
  for (; position < bytes.length; position += 1) {
    state = (state >>> 8) ^ at(table0, state ^ (bytes[position] as number));
  }
  return ~state >>> 0;
}

function at(table: Int32Array, index: number): number {
  return table[index & 0xff] as number;
}

type Tables = readonly [
  Int32Array,
  Int32Array,
  Int32Array,
  Int32Array,
  Int32Array,
  Int32Array,
  Int32Array,
  Int32Array,
];

/** Table k holds the CRC contribution of a byte followed by k more bytes. */
function makeTables(): Tables {
  const first = Int32Array.from({ length: 256 }, (_, byte) => {
    let state = byte;
    for (let bit = 0; bit < 8; bit += 1) state = (state >>> 1) ^ (state & 1 ? polynomial : 0);
    return state;
  });
  const all = [first];
  for (let k = 1; k < 8; k += 1) {
    const previous = all[k - 1] as Int32Array;
    all.push(previous.map((state) => (state >>> 8) ^ at(first, state)));
  }
  return all as unknown as Tables;
}
