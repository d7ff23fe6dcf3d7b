import { assert } from "./assert.ts";
import type { Prng } from "./prng.ts";

/** Generates object, session and cluster IDs: 25 characters from `[0-9a-z]`, like SwarmKit's `identity` package. */
export type IdSource = () => string;

/** The number of random bytes per ID. */
export const idEntropyBytes = 17;

const idLength = 25;
const alphabet = "0123456789abcdefghijklmnopqrstuvwxyz";
const radix = alphabet.length;
/** The number of digits produced per division. Must divide the ID length evenly. */
const digitsAtOnce = 5;

/** Formats 17 random bytes as an ID: sets the top bit, converts to base 36, and keeps characters 1 to 25. */
export function formatId(entropy: Uint8Array): string {
  assert(entropy.length === idEntropyBytes, "an ID requires 17 random bytes");
  const number = new Uint8Array(entropy);
  number[0] = (entropy[0] ?? 0) | 0x80;
  divide(number, radix);
  const codes = new Array<number>(idLength);
  for (let end = idLength; end > 0; end -= digitsAtOnce) {
    let digits = divide(number, radix ** digitsAtOnce);
    for (let place = end - 1; place >= end - digitsAtOnce; place -= 1) {
      codes[place] = alphabet.charCodeAt(digits % radix);
      digits = Math.floor(digits / radix);
    }
  }
  // Build a flat string. V8 compares sliced strings several times more slowly, and IDs are the keys of every index.
  return String.fromCharCode(...codes);
}

/** Divides a big-endian integer in place and returns the remainder. */
function divide(number: Uint8Array, divisor: number): number {
  let rest = 0;
  for (let place = 0; place < number.length; place += 1) {
    const part = rest * 256 + (number[place] ?? 0);
    const quotient = Math.floor(part / divisor);
    number[place] = quotient;
    rest = part - quotient * divisor;
  }
  return rest;
}

/** Returns an ID source backed by a PRNG, for tests and the simulator. */
export function createIdSource(prng: Prng): IdSource {
  return () =>
    formatId(Uint8Array.from({ length: idEntropyBytes }, () => Math.floor(prng() * 256)));
}
