// Rules about data ask the read model where the data is, so that none exists once for volumes and again for directories.
import { expect, test } from "vitest";
import { readFiles } from "./repository.ts";

const sources = readFiles(/^packages\/\w+\/src\/(?!.*(?:\.test\.tsx?$|testing\/)).*\.tsx?$/).map(
  ({ path, text }) => ({ path: path.replace(/^packages\/(\w+)\/src/, "$1"), text }),
);

function findFiles(pattern: RegExp, among = /./): readonly string[] {
  return sources
    .filter(({ path, text }) => among.test(path) && pattern.test(text))
    .map(({ path }) => path);
}

const definitions = [
  "spec/local-data/directories.ts",
  "spec/local-data/index.ts",
  "spec/local-data/records.ts",
  "spec/records/index.ts",
  "spec/records/volume-copies.ts",
];

const model = [
  "spec/local-data/read-model/directory-locator.ts",
  "spec/local-data/read-model/node-data.ts",
  "spec/local-data/read-model/slot-locator.ts",
  "spec/local-data/read-model/stack-data.ts",
  "spec/local-data/read-model/volume-index.ts",
  "spec/local-data/read-model/volume-locator.ts",
];

/** These write the records, or put a deployment's home into a dry run. */
const writers = [
  "spec/admission/proposal.ts",
  "spec/local-data/path-choices.ts",
  "spec/local-data/requests.ts",
  "spec/local-data/rival-directories.ts",
  "swarmctl/stack/home/home-records.ts",
  "swarmctl/stack/home/place-stack.ts",
  "swarmd/core/backups/restores/rival-directories.ts",
  "swarmd/core/backups/restores/saved-objects.ts",
  "swarmd/core/backups/restores/successors.ts",
  "swarmd/core/local-data/copy-reports.ts",
  "swarmd/core/local-data/departures.ts",
  "swarmd/core/local-data/forgotten-copies.ts",
  "swarmd/core/local-data/left-paths.ts",
  "swarmd/core/local-data/lost-history.ts",
  "swarmd/core/local-data/path-reports.ts",
  "swarmd/core/local-data/volume-copies.ts",
  "swarmd/core/orchestrator/local-data/copy-tracker.ts",
  "swarmd/core/orchestrator/local-data/infer-copies.ts",
  "swarmd/core/orchestrator/local-data/move-records.ts",
  "swarmd/core/orchestrator/local-data/return-to-files.ts",
  "swarmd/core/orchestrator/local-data/slot-recorder.ts",
  "swarmd/core/plan/plan-request.ts",
  "swarmd/core/local-data/directories.ts",
  "swarmd/core/records/slot-data.ts",
  "swarmd/shell/docker-api/containers/standalone/volume-copies.ts",
];

/** These locate nothing: they load the records for the model, watch for changes, or decide who owns a record. */
const others = [
  "swarmctl/operations/local-data/requests.ts",
  "swarmctl/operations/local-data/volume-index.ts",
  "swarmd/core/access/claim-keeper.ts",
  "swarmd/core/access/record-rules.ts",
  "swarmd/core/access/volume-rules.ts",
  "swarmd/core/orchestrator/local-data/drains.ts",
  "swarmd/core/orchestrator/local-data/follow-directories.ts",
];

test("only the model and the writers use the records that say where data is", () => {
  expect(findFiles(/\b(copy|slot|directory|home)Records\b/)).toEqual(
    [...definitions, ...model, ...writers, ...others].sort(),
  );
});

test("only the model tells a path from a volume by its name", () => {
  const subsystem = /\/(admission|adopt|backups?|local-data|records|scheduler|volume)\/|take-over/;
  expect(findFiles(/\bisPath\b|startsWith\("\/"\)/, subsystem)).toEqual([
    "spec/local-data/directories.ts",
    "spec/local-data/read-model/data.ts",
  ]);
});
