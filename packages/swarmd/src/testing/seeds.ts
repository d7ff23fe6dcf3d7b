// The seeds of a randomized test. The gate runs a few, and scripts/test/jobs.ts gives the full suite more.

/** `gateRange` and SWARMKIT_TEST_SEEDS, which overrides it, have the form `FIRST+COUNT`. */
export function listSeeds(gateRange: string): readonly number[] {
  const range = process.env["SWARMKIT_TEST_SEEDS"] ?? gateRange;
  const [first = 0, count = 0] = range.split("+").map(Number);
  return Array.from({ length: count }, (_, index) => first + index);
}
