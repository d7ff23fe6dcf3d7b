import { assert } from "./assert.ts";
import type { Prng } from "./prng.ts";

/** Gives object, session and cluster ids: 25 characters of `[0-9a-z]`, as SwarmKit's `identity` does. */
export type IdSource = () => string;

/** Random bytes that one id takes. */
export const idEntropyBytes = 17;

const idLength = 25;
const alphabet = "0123456789abcdefghijklmnopqrstuvwxyz";
const radix = alphabet.length;
/** Digits of one division; an id has a whole number of such groups. */
const digitsAtOnce = 5;

/** Id made of 17 random bytes: the top bit is forced, and characters 1..25 of the base-36 form are kept. */
export function formatId(entropy: Uint8Array): string {
  assert(entropy.length === idEntropyBytes, "an id takes 17 random bytes");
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
  // Not a slice of a longer text, which V8 compares several times as slowly: ids are the keys of all indexes.
  return String.fromCharCode(...codes);
}

/** Divides a big-endian number in place, and answers the remainder. */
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

/** Ids drawn from a PRNG, for tests and the simulator. */
export function createIdSource(prng: Prng): IdSource {
  return () =>
    formatId(Uint8Array.from({ length: idEntropyBytes }, () => Math.floor(prng() * 256)));
}
