import { newRestore } from "@swarmkit/spec/backups";
import { expect, test } from "vitest";
import { omitSurvivors } from "./survivors.ts";

test.each([
  ["archives", ["a/n1"], [["b"]]],
  ["archives", ["a/n2"], [["a", "b"]]],
  ["archives", ["a/n1", "b/n1"], []],
  ["a dump", ["a/n1"], [["a", "b"]]],
  ["a dump", ["a/n1", "b/n1"], []],
])("%s with the survivors %j get the staging volumes %j", (kind, survivors, expected) => {
  const fills = ["a", "b"].map((name) => ({ name }));
  const load = { nodeId: "n1", fills, dump: kind === "a dump" ? { words: [] } : undefined };
  const loads = omitSurvivors({ ...newRestore, survivors }, [load]);
  expect(loads.map((it) => it.fills.map(({ name }) => name))).toEqual(expected);
});
