import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

/** Creates an empty temporary directory and returns it with a function that removes it. */
export function makeTempDir(parent: string = tmpdir()): {
  readonly path: string;
  readonly remove: () => void;
} {
  const path = mkdtempSync(join(parent, "swarmd-test-"));
  return { path, remove: () => rmSync(path, { recursive: true, force: true }) };
}
