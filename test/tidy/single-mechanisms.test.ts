// Mechanisms that must have one implementation.
import { expect, test } from "vitest";
import { resourceKinds } from "../../packages/spec/src/labels.ts";
import { readFiles } from "./repository.ts";

const sources = readFiles(/^packages\/\w+\/src\/(?!.*(?:\.test\.tsx?$|testing\/)).*\.tsx?$/);

function findFiles(pattern: RegExp): readonly string[] {
  return sources.filter(({ text }) => pattern.test(text)).map(({ path }) => path);
}

test("one module calls the resource RPCs", () => {
  const call = /\(\s*"(?:(?:Create|Update|Remove|List)Resources?|CreateExtension)"/;
  expect(findFiles(call)).toEqual([
    "packages/proto/src/records.ts",
    // Answers the store's queries for the leader's rules, which decode the records themselves.
    "packages/swarmctl/src/client/load-state.ts",
    // Runs the RPC's handler on the leader, under its access rules.
    "packages/swarmd/src/core/deployments/stack-state.ts",
  ]);
});

test("every resource kind has one record definition", () => {
  const definition = /defineRecordKind(?:<\w+>)?\(\s*resourceKinds\.(\w+)/g;
  const defined = sources.flatMap(({ text }) => [...text.matchAll(definition)].map((it) => it[1]));
  expect(defined.toSorted()).toEqual(Object.keys(resourceKinds).toSorted());
});

const comparison =
  /\boperation\s*[!=]==?\s*["'`]|\bswitch \([\w.]*\boperation\)|\.includes\([\w.]*\boperation\)/;

test("no simulation answers a node's requests in place of the node's own code", () => {
  const files = readFiles(/^test\/sim\/.*\.ts$/);
  expect(files.length).toBeGreaterThan(100);
  expect(files.filter(({ text }) => comparison.test(text)).map(({ path }) => path)).toEqual([]);
});

test.each(['it.operation === "inspect"', "switch (operation) {", '["export"].includes(operation)'])(
  "a stand-in for a node's request is detected: %s",
  (text) => expect(text).toMatch(comparison),
);

test("one loop in swarmctl opens watches", () => {
  // A scope only passes the call on.
  expect(findFiles(/(?<!=> )\bclient\.watch\(/)).toEqual([
    "packages/swarmctl/src/operations/watch-swarm.ts",
  ]);
});

test("commands get their warnings from the admission rules", () => {
  expect(
    findFiles(/^import \{[^}]*\bwarnOf/m).filter((path) => /swarmctl.src.(commands|ui)/.test(path)),
  ).toEqual([]);
});
