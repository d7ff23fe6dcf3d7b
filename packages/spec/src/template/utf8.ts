/** Decodes UTF-8, or returns undefined if the bytes are invalid. */
export function decodeUtf8(bytes: Uint8Array): string | undefined {
  let escaped = "";
  for (const byte of bytes) escaped += escapes[byte];
  try {
    return decodeURIComponent(escaped);
  } catch {
    return undefined;
  }
}

const escapes = Array.from({ length: 256 }, (_, byte) => `%${byte.toString(16).padStart(2, "0")}`);

export function encodeUtf8(text: string): Uint8Array {
  const escaped = encodeURIComponent(text.toWellFormed());
  return Uint8Array.from(escaped.match(/%..|./g) ?? [], (part) =>
    part.length === 1 ? part.charCodeAt(0) : Number.parseInt(part.slice(1), 16),
  );
}

/** Truncates a string to at most `bytesMax` bytes, without splitting a character. */
export function cutBytes(text: string, bytesMax: number): string {
  let length = 0;
  let end = 0;
  for (const character of text) {
    const code = character.codePointAt(0) ?? 0;
    length += code < 0x80 ? 1 : code < 0x800 ? 2 : code < 0x10000 ? 3 : 4;
    if (length > bytesMax) break;
    end += character.length;
  }
  return text.slice(0, end);
}
