/** Decodes UTF-8. Unlike `TextDecoder`, keeps a byte order mark, because digests cover the exact bytes. */
export function toText(bytes: Uint8Array): string {
  return Buffer.from(bytes).toString("utf8");
}
