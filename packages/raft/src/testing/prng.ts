/** Returns a seeded generator, uniform in [0, 1), so that a failing test can be reproduced from its seed. */
export function seededPrng(seed: number): () => number {
  let state = seed >>> 0;
  return () => {
    // A Weyl sequence, mixed by two rounds of xor and multiply.
    state = (state + 0x9e3779b9) >>> 0;
    let word = state;
    word = Math.imul(word ^ (word >>> 16), 0x21f0aaad);
    word = Math.imul(word ^ (word >>> 15), 0x735a2d97);
    return ((word ^ (word >>> 15)) >>> 0) / 0x1_0000_0000;
  };
}

/** Returns a random integer in [0, end). */
export function drawBelow(prng: () => number, end: number): number {
  return Math.floor(prng() * end);
}
