/** Returns the UTF-8 length of a string in bytes. */
export function countBytes(text: string): number {
  let count = text.length;
  for (let position = 0; position < text.length; position += 1) {
    const code = text.charCodeAt(position);
    // Each half of a surrogate pair accounts for two of its four bytes.
    const isHalf = code >= 0xd800 && code < 0xe000;
    count += code < 0x80 ? 0 : code < 0x800 || isHalf ? 1 : 2;
  }
  return count;
}
