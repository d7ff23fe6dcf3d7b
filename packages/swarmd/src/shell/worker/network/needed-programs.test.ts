import { chmodSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { neededPrograms } from "@swarmkit/spec/overlay";
import { expect, onTestFinished, test } from "vitest";
import { findMissingPrograms } from "./needed-programs.ts";

test("all missing programs are reported at once, with their packages", async () => {
  const [one, two] = [makeDir(["ip", "nft"]), makeDir(["nsenter"])];
  const wanted = [...neededPrograms, "conntrack"] as const;
  // A file that cannot be run is no program.
  writeFileSync(join(two, "conntrack"), "");
  expect(await findMissingPrograms(wanted, `${one}:${two}`)).toBe(
    "bridge, ss, conntrack not found on this host: install iproute2, conntrack",
  );
  const rest = makeDir(["bridge", "ss", "conntrack"]);
  expect(await findMissingPrograms(wanted, `${one}::${two}:${rest}`)).toBeUndefined();
});

function makeDir(programs: readonly string[]): string {
  const directory = mkdtempSync(join(tmpdir(), "programs-"));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  for (const program of programs) {
    writeFileSync(join(directory, program), "");
    chmodSync(join(directory, program), 0o755);
  }
  return directory;
}
