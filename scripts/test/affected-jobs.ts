// Selects the jobs of the full suite that a change can affect.
import { basename, dirname, matchesGlob } from "node:path";
import { type Area, areas } from "./areas.ts";
import { selectTests } from "./changed-files.ts";
import { isDocument, listImports, readsDocument, testLibrary } from "./job-inputs.ts";
import type { Job } from "./jobs.ts";
import { gateTests } from "./test-groups.ts";

const testFile = /\.test\.tsx?$|\/testdata\//;
const commonCode =
  /^(packages\/.*(?<!\.md)|package\.json|pnpm-.*|vitest\.config\.ts|scripts\/test.*)$/;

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
  const documents = changed.filter(isDocument);
  return jobs.filter((job) => {
    const { stage, file } = job;
    // The gate runs the quick jobs for every change, on the same engine.
    if (file === undefined) return false;
    if (changed.includes(file) || touched.some((area) => covers(area, file))) return true;
    if (documents.some(readsDocument(job))) return true;
    if (stage === "simulation") return affectsSimulator && !job.isExtraSample;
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
