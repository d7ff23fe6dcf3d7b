// Rewrites one header value in an HPACK block and leaves the rest unchanged.
import { decodeHpackString, encodeHpackString, HpackError, readHpackField } from "@swarmkit/proto";

/** Index of `:authority` in HPACK's static table. */
const authorityIndex = 1;

/**
 * Replaces the value of every literal `:authority` in a header block with `rewrite(value)`. The length must not change,
 * so that the dynamic tables of both ends keep the same size and later references stay valid.
 */
export function rewriteAuthority(
  block: Uint8Array,
  rewrite: (value: Uint8Array) => Uint8Array,
): Uint8Array {
  const parts: Uint8Array[] = [];
  for (let begin = 0; begin < block.length; ) {
    const field = readHpackField(block, begin);
    if (field.kind === "literal" && field.index === authorityIndex) {
      const text = decodeHpackString(field.value);
      const replacement = rewrite(text);
      if (replacement.length !== text.length) throw new HpackError("a rewrite changed the length");
      parts.push(block.subarray(begin, field.valueBegin), encodeHpackString(replacement));
    } else {
      parts.push(block.subarray(begin, field.end));
    }
    begin = field.end;
  }
  return Buffer.concat(parts);
}
