// Decodes a text in each way that a program may have encoded a value in it. Decoding the short text is cheaper than
// encoding every secret, and does not depend on which characters an encoder chose to escape.
import { fromText } from "../../lib/byte-text.ts";

/** One reading of a text. */
export interface View {
  /** A binary string. */
  readonly bytes: string;
  /** For each byte, the range of the text that it was decoded from. */
  readonly starts: readonly number[];
  readonly ends: readonly number[];
}

/** Follows a text that was truncated, by the engine or by swarmd. */
export const ellipsis = "...";

const escapeSequence =
  /(?:\\u[\da-fA-F]{4})+|\\U00(?:0[\da-f]|10)[\da-f]{4}|\\x[\da-fA-F]{2}|\\[0-3][0-7]{2}|\\./gs;
/** An incomplete escape sequence, or the replacement characters of an incomplete character, before an ellipsis. */
const truncatedEscape =
  /(?:\\(?:x[\da-f]?|u[\da-f]{0,3})?|%[\da-f]?|(?:\xef\xbf\xbd){1,3})(?=\.\.\.)/gi;
const percentEscape = /%([\da-f]{2})/gi;
const controlCharacters: Readonly<Record<string, string>> = {
  a: "\x07",
  b: "\b",
  e: "\x1b",
  E: "\x1b",
  f: "\f",
  n: "\n",
  r: "\r",
  t: "\t",
  v: "\v",
};
const base64Digits = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";

const multibyteCharacter = [
  "[\xc2-\xdf][\x80-\xbf]",
  "(?:\xe0[\xa0-\xbf]|\xed[\x80-\x9f]|[\xe1-\xec\xee\xef][\x80-\xbf])[\x80-\xbf]",
  "(?:\xf0[\x90-\xbf]|[\xf1-\xf3][\x80-\xbf]|\xf4[\x80-\x8f])[\x80-\xbf]{2}",
].join("|");
/**
 * Matches the bytes that shells, line wrapping and form encoding add or change, and invalid UTF-8 with its replacement
 * character. The group captures a valid character, which must be skipped as a whole.
 */
const unstableByte = new RegExp(`\xef\xbf\xbd|(${multibyteCharacter})|[^!-~]|["'\\\\+]`, "g");

/** Returns the text as UTF-8. */
export function toPlainView(text: string): View {
  const starts = Array.from({ length: text.length }, (_, index) => index);
  const view = { bytes: text, starts, ends: starts.map((start) => start + 1) };
  return rewrite(view, /\P{ASCII}/gu, ([character]) => fromText(character));
}

/** Returns the plain view, and its readings with backslash escapes, URL encoding, base64 or hexadecimal decoded. */
export function toDecodedViews(plain: View): readonly View[] {
  const complete = remove(plain, truncatedEscape);
  const once = decodeEscapes(complete);
  const twice = decodeEscapes(once);
  const decoded = decodeUrl(twice);
  const unwrapped = remove(decoded, /[\r\n]/g);
  // An encoded value can start anywhere in a word.
  const skip = (count: number): View =>
    count === 0 ? unwrapped : remove(unwrapped, new RegExp(`(?<![\\w+/-])[\\w+/-]{${count}}`, "g"));
  const digits = remove(unwrapped, /(?<=[\da-f]{2})[ :]/gi);
  // The text before a value can end with an odd number of hexadecimal digits.
  const shiftedDigits = remove(digits, /(?<![\da-f])[\da-f]/gi);
  const encoded = [
    ...[0, 1, 2, 3].map(skip).map(decodeBase64),
    ...[digits, shiftedDigits].map(decodeHex),
  ];
  return [...new Set([plain, once, twice, decodeUrl(complete), decoded, ...encoded])];
}

/** Removes white space, quotes, backslashes and invalid UTF-8, so that a comparison ignores them. */
export function toStableBytes(bytes: string): string {
  return bytes.replace(unstableByte, "$1");
}

/** Applies `toStableBytes` to a view. */
export function toStableView(view: View): View {
  return rewrite(view, unstableByte, ([, character = ""]) => character);
}

/** Decodes the URL encoding of a binary string, and keeps any other `%`. */
export function decodePercents(bytes: string): string {
  return bytes.replace(percentEscape, (_, digits: string) => fromHex(digits));
}

function decodeEscapes(view: View): View {
  return rewrite(view, escapeSequence, ([sequence]) => {
    const [kind, digits] = [sequence.charAt(1), sequence.slice(2)];
    if (digits === "") return controlCharacters[kind] ?? kind;
    if (kind === "x") return fromHex(digits);
    if (kind === "U") return fromText(String.fromCodePoint(Number.parseInt(digits, 16)));
    // Consecutive escapes are decoded together, because they can be a surrogate pair.
    if (kind === "u") return fromText(digits.split("\\u").map(fromHex).join(""));
    return String.fromCharCode(Number.parseInt(kind + digits, 8));
  });
}

function decodeUrl(view: View): View {
  return rewrite(view, percentEscape, ([, digits = ""]) => fromHex(digits));
}

function decodeHex(view: View): View {
  const pairs = /([\da-f]{2})|[\da-f](?=\.\.\.)/gi;
  return rewrite(view, pairs, ([, digits]) => (digits === undefined ? "" : fromHex(digits)));
}

/** Accepts the URL-safe alphabet too. */
function decodeBase64(view: View): View {
  return rewrite(view, /[\w+/-]{1,4}/g, ([group]) => {
    let bits = 0;
    for (const digit of group.padEnd(4, "A").replaceAll("-", "+").replaceAll("_", "/")) {
      bits = (bits << 6) | base64Digits.indexOf(digit);
    }
    return String.fromCharCode(bits >> 16, (bits >> 8) & 255, bits & 255).slice(
      0,
      group.length - 1,
    );
  });
}

function fromHex(digits: string): string {
  return String.fromCharCode(Number.parseInt(digits, 16));
}

function remove(view: View, pattern: RegExp): View {
  return rewrite(view, pattern, () => "");
}

/** Replaces each match, whose range every new byte inherits. Returns the same view if nothing matches. */
function rewrite(view: View, pattern: RegExp, replace: (match: RegExpExecArray) => string): View {
  let bytes = "";
  const starts: number[] = [];
  const ends: number[] = [];
  let position = 0;
  const copyUntil = (end: number): void => {
    bytes += view.bytes.slice(position, end);
    for (; position < end; position += 1) {
      starts.push(view.starts[position] ?? 0);
      ends.push(view.ends[position] ?? 0);
    }
  };
  for (const match of view.bytes.matchAll(pattern)) {
    copyUntil(match.index);
    position += match[0].length;
    bytes += replace(match);
    while (starts.length < bytes.length) {
      starts.push(view.starts[match.index] ?? 0);
      ends.push(view.ends[position - 1] ?? 0);
    }
  }
  if (position === 0) return view;
  copyUntil(view.bytes.length);
  return { bytes, starts, ends };
}
