// Converts between bytes and binary strings (one character per byte). Templates operate on strings, and this encoding
// lets a file that is not valid UTF-8 pass through unchanged.

const chunkLength = 8192;

/** Converts bytes to a binary string. */
export function fromBytes(bytes: Uint8Array): string {
  let text = "";
  for (let start = 0; start < bytes.length; start += chunkLength) {
    // Spreading the bytes would use an iterator, which is several times slower.
    text += Reflect.apply(
      String.fromCharCode,
      undefined,
      bytes.subarray(start, start + chunkLength),
    );
  }
  return text;
}

/** Converts a binary string to bytes. */
export function toBytes(text: string): Uint8Array {
  const bytes = new Uint8Array(text.length);
  for (let position = 0; position < text.length; position += 1) {
    bytes[position] = text.charCodeAt(position);
  }
  return bytes;
}

/** Encodes text as UTF-8 and returns it as a binary string. */
export function fromText(text: string): string {
  return encodeURIComponent(text.toWellFormed()).replace(/%(..)/g, (_, digits: string) =>
    String.fromCharCode(Number.parseInt(digits, 16)),
  );
}
