import { expect, test } from "vitest";
import { readVolumeQuery } from "./volume-request.ts";

const read = (operation, query) =>
  readVolumeQuery(operation, (name) => (name in query ? [query[name]] : []));

test.each([
  ["changes", { since: "1.5", later: "x" }, { since: 1.5 }],
  ["save", { order: '{"tags":["db"]}' }, { order: { tags: ["db"] } }],
])("the parameters of %s are decoded, and unknown ones ignored", (operation, query, value) => {
  expect(read(operation, query).value).toEqual(value);
});

test.each([
  ["changes", {}, "since"],
  ["changes", { since: "-1" }, "since"],
  ["save", { order: "{" }, "order"],
  ["activate", { staging: "data", marker: "{" }, "marker"],
  ["activate", { staging: "data", marker: "null" }, "marker"],
])("%s refuses the parameters %j", (operation, query, name) => {
  expect(read(operation, query).message).toBe(`parameter ${name} is missing or invalid`);
});
