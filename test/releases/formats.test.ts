// Checks each row of the table in docs/inside/stored-data.md against the samples of every release that has the format.
import { globSync, readFileSync } from "node:fs";
import { basename, join } from "node:path";
import { beforeAll, describe, expect, test } from "vitest";
import { hasProgramsFor } from "../../scripts/lib/debian/test-programs.ts";
import { readTable } from "../tidy/markdown.ts";
import { fileFormats } from "./file-formats.ts";
import { samplesDirectory } from "./sample.ts";
import { repositoryFormats, storeFormats } from "./store-formats.ts";
import { taskFormats } from "./task-formats.ts";
import { hostSamples, type UnpackedSample, unpackSample } from "./unpacked-sample.ts";

const checks = { ...storeFormats, ...fileFormats, ...taskFormats, ...repositoryFormats };
const rows = readTable(readFileSync("docs/inside/stored-data.md", "utf8"), "Formats");
/** Oldest first. */
const releases = ["45b53cd", "a776f05", "5312ac13", ...new Set(Object.values(hostSamples))];
const hasRestic = hasProgramsFor("the backup formats of a release", ["restic"]);

test("every format in the table has a check, and a release with a sample", () => {
  expect(rows.map(([name]) => name).sort()).toEqual(Object.keys(checks).sort());
  expect(rows.filter(([, first]) => !releases.includes(first))).toEqual([]);
});

test("every host's sample is checked", () => {
  const suffix = "-host.tar.gz";
  const commits = globSync(join(samplesDirectory, `*${suffix}`)).map((it) => basename(it, suffix));
  expect(commits.sort()).toEqual(Object.keys(hostSamples).sort());
});

describe.each(Object.entries(hostSamples))("%s (%s)", (commit, release) => {
  let sample: UnpackedSample;
  beforeAll(async () => {
    sample = await unpackSample(commit);
    return sample.remove;
  }, 60_000);

  for (const [name, first] of rows) {
    if (releases.indexOf(first) > releases.indexOf(release)) continue;
    test.runIf(hasRestic || !(name in repositoryFormats))(name, () => checks[name](sample));
  }
});
