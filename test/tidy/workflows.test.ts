// The workflows cannot run here, so they are linted, and may call only commands and options that exist.
import { expect, test } from "vitest";
import { run } from "../../scripts/lib/base/run.ts";
import {
  ensureCondaProgram,
  hasCondaProgramsFor,
} from "../../scripts/lib/debian/conda-programs.ts";
import { listFiles, readText } from "./repository.ts";

const workflows = listFiles().filter((file) => file.startsWith(".github/workflows/"));
const { scripts } = JSON.parse(readText("package.json"));

function findUnknown(text) {
  return [...text.matchAll(/npm run (\S+)(.*)/g)].flatMap(([, name, rest]) => {
    const files = scripts[name]?.match(/\S+\.ts/g);
    if (!files) return [name];
    const usage = readText(files.at(-1));
    return (rest.match(/--[a-z-]+/g) ?? []).filter((flag) => !usage.includes(`${flag} `));
  });
}

test("the workflows call only scripts and options that exist", () => {
  expect(workflows).not.toEqual([]);
  expect(workflows.map(readText).flatMap(findUnknown)).toEqual([]);
  expect(findUnknown("npm run sin\nnpm run sim -- --seeds 1 --form 2")).toEqual(["sin", "--form"]);
});

test.runIf(hasCondaProgramsFor("the lint of the workflows", ["actionlint"]))(
  "actionlint accepts the workflows",
  async () => {
    const actionlint = await ensureCondaProgram("actionlint");
    expect(await run(actionlint, workflows)).toMatchObject({ status: 0, stdout: "" });
    const input = readText(workflows[0]).replace("runs-on", "run-on");
    expect(await run(actionlint, ["-"], { input })).toMatchObject({ status: 1 });
  },
  300_000,
);
