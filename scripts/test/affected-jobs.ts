// Selects the jobs of the full suite that a change can affect.
import { basename, dirname, matchesGlob } from "node:path";
import { type Area, areas } from "./areas.ts";
import { selectTests } from "./changed-files.ts";
import { isLeaf, listImports, readsLeaf, testLibrary } from "./job-inputs.ts";
import type { Job } from "./jobs.ts";
import { gateTests } from "./test-groups.ts";

const testFile = /\.test\.tsx?$|\/testdata\//;
const commonCode =
  /^(packages\/.*(?<!\.md)|package\.json|pnpm-.*|vitest\.config\.ts|scripts\/test.*)$/;

const dataAreas = [areas["volumes"], areas["backups"], areas["stacks"]];

export function selectAffectedJobs(
  jobs: readonly Job[],
  changed: readonly string[],
): readonly Job[] {
  const sources = changed.filter((path) => !testFile.test(path));
  const touched = [...new Set(sources.flatMap(findAreas))];
  const isCommon = sources.some((path) => commonCode.test(path) && findAreas(path).length === 0);
  // Whole directories, because a library also starts programs and reads files that lie beside it.
  const libraries = new Set(sources.filter((path) => testLibrary.test(path)).map(dirname));
  const { affectsSimulator } = selectTests(changed);
  const leaves = changed.filter(isLeaf);
  return jobs.filter((job) => {
    const { stage, file } = job;
    // The gate runs the quick jobs for every change, except for the case tables of `sim`, which are about data.
    if (file === undefined)
      return job.name === "sim" && touched.some((area) => dataAreas.includes(area));
    if (touched.some((area) => covers(area, file))) return true;
    if (leaves.length > 0 && leaves.some(readsLeaf(job))) return true;
    if (stage === "simulation") return affectsSimulator && !job.isExtraSample;
    if (isCommon && gateTests.includes(file)) return true;
    return libraries.size > 0 && [...listImports(file)].some((it) => libraries.has(dirname(it)));
  });
}

/** The areas that name the path most specifically, so that a feature's directory does not select its parent's tests. */
export function findAreas(path: string): readonly Area[] {
  const all = Object.values(areas);
  const depths = all.map(({ sources }) =>
    Math.max(0, ...sources.filter((it) => holds({ sources: [it] }, path)).map((it) => it.length)),
  );
  const deepest = Math.max(1, ...depths);
  return all.filter((_, index) => depths[index] === deepest);
}

export function covers({ tests }: Pick<Area, "tests">, file: string): boolean {
  return tests.some((glob) => matchesGlob(basename(file, ".test.ts"), glob));
}

export function holds({ sources }: Pick<Area, "sources">, path: string): boolean {
  return sources.some(
    (source) => path.startsWith(source) || (source.includes("*") && matchesGlob(path, source)),
  );
}
