const letters = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";

/** Encodes standard base64, with padding. */
export function encodeBase64(bytes: Uint8Array): string {
  let text = "";
  for (let at = 0; at < bytes.length; at += 3) {
    const first = bytes[at] ?? 0;
    const second = bytes[at + 1];
    const third = bytes[at + 2];
    const bits = (first << 16) | ((second ?? 0) << 8) | (third ?? 0);
    text += letterAt(bits >> 18) + letterAt(bits >> 12);
    text += second === undefined ? "=" : letterAt(bits >> 6);
    text += third === undefined ? "=" : letterAt(bits);
  }
  return text;
}

function letterAt(bits: number): string {
  return letters.charAt(bits & 63);
}

const noValue = 64;
/** A lookup table by character code, because large inputs are decoded on every config update. */
const values = new Uint8Array(128).fill(noValue);
for (const [value, letter] of [...letters].entries()) values[letter.charCodeAt(0)] = value;

/** Ignores line breaks and other characters outside the base64 alphabet. */
export function decodeBase64(text: string): Uint8Array {
  const bytes = new Uint8Array(Math.floor((text.length * 3) / 4));
  let length = 0;
  let bits = 0;
  let count = 0;
  for (let at = 0; at < text.length; at += 1) {
    const value = values[text.charCodeAt(at)] ?? noValue;
    if (value === noValue) continue;
    bits = ((bits << 6) | value) & 0xff_ffff;
    count += 6;
    if (count < 8) continue;
    count -= 8;
    bytes[length] = bits >> count;
    length += 1;
  }
  return bytes.slice(0, length);
}
