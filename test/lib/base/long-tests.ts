/** Whether tests that take minutes each are to run: by hand, and not at each landing. Says aloud what is left out. */
export function hasTimeFor(what: string): boolean {
  if (process.env["SWARMKIT_TEST_LONG"] === "true") return true;
  process.stderr.write(`SKIPPED: ${what}, which takes minutes: SWARMKIT_TEST_LONG=true runs it\n`);
  return false;
}
