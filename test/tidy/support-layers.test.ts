// Imports in the test and script libraries go one way.
import { dirname, join } from "node:path";
import { expect, test } from "vitest";
import { readFiles, type SourceFile } from "./repository.ts";

const below = (parent: string, names: string): string[] =>
  names.split(" ").map((name) => `${parent}/${name}/`);

/** Lowest first. A file belongs to the first layer that contains it, and may import that layer and the lower ones. */
const layers = [
  "packages/",
  ...below("scripts/lib", "base debian engine images swarm hosts browser"),
  "scripts/",
  ...below(
    "test/lib",
    "base specs servers linearizability swarm hosts docker compare chaos apps dns",
  ),
  "test/",
];

function findViolations({ path, text }: SourceFile): readonly string[] {
  const levelOf = (file: string) => layers.findIndex((layer) => file.startsWith(layer));
  const level = levelOf(path);
  if (path.includes("/lib/") && !layers[level]?.includes("/lib/")) {
    return [`${path}: move it into one of the library's layers`];
  }
  return [...text.matchAll(/^(?:import|export|\})[^"\n]*"(\.[^"]+)";$/gm)]
    .map(([, target = ""]) => join(dirname(path), target))
    .filter((target) => levelOf(target) > level)
    .map((target) => `${path} may not import ${target}`);
}

test("scripts and tests import only their own and lower layers", () => {
  expect(readFiles(/^(scripts|test)\/.*\.ts$/).flatMap(findViolations)).toEqual([]);
});

test.each([
  ["scripts/bench.ts", "../test/lib/base/x.ts"],
  ["scripts/lib/base/x.ts", "../hosts/x.ts"],
  ["test/lib/swarm/x.ts", "../../e2e/x.ts"],
  ["test/lib/loose.ts", "./base/x.ts"],
])("%s may not import %s", (path, target) => {
  expect(findViolations({ path, text: `import { x } from "${target}";` })).toHaveLength(1);
});
