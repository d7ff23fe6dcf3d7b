/** The text of a file as editors save it: UTF-8, or UTF-16 with its mark. Undefined for what is no text. */
export function decodeText(bytes: Uint8Array): string | undefined {
  const [first, second] = bytes;
  const isLittle = first === 0xff && second === 0xfe;
  const isBig = first === 0xfe && second === 0xff;
  const encoding = isLittle ? "utf-16le" : isBig ? "utf-16be" : "utf-8";
  try {
    const text = new TextDecoder(encoding, { fatal: true }).decode(bytes);
    return text.includes("\0") ? undefined : text;
  } catch {
    return undefined;
  }
}

/**
 * Like `decodeText`, but a lone surrogate stands for each invalid byte, such as a Latin-1 letter. The reader of the text
 * can then ignore it in a comment, and refuse it with its line in a value (`String.isWellFormed`).
 */
export function decodeLeniently(bytes: Uint8Array): string | undefined {
  const text = decodeText(bytes);
  if (text !== undefined || bytes.includes(0)) return text;
  return new TextDecoder().decode(bytes).replaceAll("\ufffd", "\udcff");
}

/** For a file that `decodeLeniently` cannot decode. */
export const notText = {
  why: "it is not UTF-8 text, or UTF-16 text with a byte order mark",
  remedy: "save it as UTF-8",
} as const;
