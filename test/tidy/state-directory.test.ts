import { expect, test } from "vitest";
import { statePaths } from "../../packages/swarmd/src/shell/identity/state-dir/state-paths.ts";
import { readText } from "./repository.ts";

test("ARCHITECTURE.md lists every path of the state directory", () => {
  const listing = /^STATE_DIR\/\n([^`]*)/m.exec(readText("ARCHITECTURE.md"))[1];
  const listed = listing.match(/(?<=^ {2})\S+/gm).map((path) => `/state/${path}/`);
  const missing = Object.values(statePaths("/state")).filter(
    (path) => !listed.some((line) => line.startsWith(`${path}/`)),
  );
  expect(missing).toEqual([]);
});
