// Selects the jobs of the full suite that a change can affect.
import { basename, dirname, join, matchesGlob } from "node:path";
import { readIfThere } from "../lib/base/read-if-there.ts";
import { type Area, areas } from "./areas.ts";
import { selectTests } from "./changed-files.ts";
import type { Job } from "./jobs.ts";
import { gateTests } from "./test-groups.ts";

const testFile = /\.test\.tsx?$|\/testdata\//;
const commonCode =
  /^(packages\/.*(?<!\.md)|package\.json|pnpm-.*|vitest\.config\.ts|scripts\/test.*)$/;
const testLibrary = /^(scripts\/lib|test\/(lib|integration\/networks))\//;

export function selectAffectedJobs(
  jobs: readonly Job[],
  changed: readonly string[],
): readonly Job[] {
  const sources = changed.filter((path) => !testFile.test(path));
  const touched = Object.values(areas).filter((area) => sources.some((path) => holds(area, path)));
  const isCommon = (path: string): boolean =>
    commonCode.test(path) && !Object.values(areas).some((area) => holds(area, path));
  // Whole directories, because a library also starts programs and reads files that lie beside it.
  const libraries = new Set(sources.filter((path) => testLibrary.test(path)).map(dirname));
  const { affectsSimulator } = selectTests(changed);
  return jobs.filter(({ stage, file }) => {
    if (file === undefined || changed.includes(file)) return true;
    if (touched.some((area) => covers(area, file))) return true;
    if (stage === "quick") return affectsSimulator;
    return (
      (gateTests.includes(file) && sources.some(isCommon)) ||
      [...listImports(file)].some((path) => libraries.has(dirname(path)))
    );
  });
}

export function covers({ tests }: Pick<Area, "tests">, file: string): boolean {
  return tests.some((glob) => matchesGlob(basename(file, ".test.ts"), glob));
}

export function holds({ sources }: Pick<Area, "sources">, path: string): boolean {
  return sources.some(
    (source) => path.startsWith(source) || (source.includes("*") && matchesGlob(path, source)),
  );
}

/** The files of the test libraries that a file imports, directly or not. */
function listImports(file: string): ReadonlySet<string> {
  const found = new Set([file]);
  for (const path of found) {
    for (const [, target = ""] of readIfThere(path).matchAll(/ from "(\.[^"]+)";$/gm)) {
      const imported = join(dirname(path), target);
      if (testLibrary.test(imported)) found.add(imported);
    }
  }
  return found;
}
