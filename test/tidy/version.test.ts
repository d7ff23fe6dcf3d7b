// The version that swarmd reports is a release in the changelog, and every package has the same version.
import { expect, test } from "vitest";
import { parseFlags } from "../../packages/swarmd/src/shell/node/flags.ts";
import { readFiles, readText } from "./repository.ts";

const command = parseFlags(["--version"]);
const version = command.kind === "print" ? command.text.trim().split(" ").at(-1) : undefined;

test("swarmd --version prints the newest release in the changelog", () => {
  const [, newest] = /^## (\d\S*) - \d{4}-\d\d-\d\d$/m.exec(readText("CHANGELOG.md")) ?? [];
  expect(newest).toBeDefined();
  expect(version).toBe(newest);
});

test("every package has the version of swarmd", () => {
  const manifests = readFiles(/^(packages\/[^/]+\/)?package\.json$/);
  expect(manifests.length).toBeGreaterThan(1);
  for (const { path, text } of manifests) expect(JSON.parse(text), path).toMatchObject({ version });
});
