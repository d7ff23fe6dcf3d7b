import { mkdirSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import type { TreeFile } from "./install-tree.ts";

/** Writes the files under a directory, creating it if necessary. */
export function writeTree(dir: string, tree: readonly TreeFile[]): void {
  for (const { path, data, mode } of tree) {
    const file = join(dir, path);
    mkdirSync(dirname(file), { recursive: true });
    writeFileSync(file, data, { mode });
  }
}
