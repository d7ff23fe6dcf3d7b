// The files of a package must not import each other in a cycle, type-only imports included.
import { dirname, join } from "node:path";
import { expect, test } from "vitest";
import { readFiles, type SourceFile } from "./repository.ts";

/** `raft` is absent: its step functions are the methods of one class, spread over files that refer to its type. */
const acyclic = ["proto", "spec", "swarmctl", "swarmd"];

/** The files that can reach themselves through imports. */
function findCyclic(files: readonly SourceFile[]): readonly string[] {
  const imports = new Map(
    files.map(({ path, text }) => [
      path,
      [...text.matchAll(/from "(\.[^"]+)"/g)].map(([, target = ""]) => join(dirname(path), target)),
    ]),
  );
  return [...imports.keys()].filter((start) => {
    const reached = new Set(imports.get(start));
    for (const path of reached) for (const next of imports.get(path) ?? []) reached.add(next);
    return reached.has(start);
  });
}

test.each(acyclic)("%s has no import cycle", (name) => {
  const files = readFiles(new RegExp(`^packages/${name}/src/.*\\.tsx?$`));
  expect(files.length).toBeGreaterThan(5);
  expect(findCyclic(files)).toEqual([]);
});

test("a cycle is detected", () => {
  const file = (name: string, target: string) => ({
    path: `x/${name}.ts`,
    text: `import type { X } from "./${target}.ts";`,
  });
  const files = [file("a", "b"), file("b", "c"), file("c", "b")];
  expect(findCyclic(files)).toEqual(["x/b.ts", "x/c.ts"]);
});
