import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { type Filters, matchesPart, matchesPrefix, readFilters, readLabels } from "./filters.ts";

function filtersOf(text: string | null): Filters {
  const outcome = readFilters(text);
  if (!outcome.ok) throw new Error(outcome.message);
  return outcome.value;
}

test.each([
  ["Go's clients", '{"label":{"a=b":true,"c":true},"name":{"web":true}}'],
  ["others", '{"label":["a=b","c"],"name":["web"]}'],
])("%s are parsed", (_, text) => {
  expect([...filtersOf(text)]).toEqual([
    ["label", ["a=b", "c"]],
    ["name", ["web"]],
  ]);
});

test.each([null, "", "{}"])("%j is not a valid filter", (text) => {
  expect(filtersOf(text).size).toBe(0);
});

test.each(["nonsense", "[]", "null", "7", '{"name":7}', '{"name":[7]}', '{"name":"web"}'])(
  "%s is refused",
  (text) => {
    const message = `invalid filter: ${text} does not have the form {"KEY":["VALUE"]}`;
    expect(readFilters(text)).toEqual({ ok: false, code: "invalid-argument", message });
  },
);

test("a filter key that the list does not support is rejected", () => {
  const message = "invalid filter 'colour'";
  expect(readFilters('{"colour":["red"]}', ["name"])).toMatchObject({ ok: false, message });
});

test("too many filter values are rejected", () => {
  const names = Array.from({ length: 10_001 }, (_, index) => `name${index}`);
  expect(readFilters(JSON.stringify({ name: names }))).toMatchObject({ ok: false });
  expect(readFilters(JSON.stringify({ name: names.slice(1) }))).toMatchObject({ ok: true });
});

test("any text yields filters or an error", async () => {
  const text = fc.oneof(
    fc.string(),
    fc.json(),
    fc.dictionary(fc.string(), fc.jsonValue()).map(toText),
  );
  await fc.assert(
    fc.property(text, (given) => {
      const outcome = readFilters(given);
      if (!outcome.ok) return outcome.message.length < 200;
      return [...outcome.value.values()].flat().every((value) => typeof value === "string");
    }),
  );
});

test("both filter formats are equivalent", async () => {
  const words = fc.dictionary(fc.string(), fc.uniqueArray(fc.string()));
  await fc.assert(
    fc.property(words, (lists) => {
      const sets = Object.entries(lists).map(([key, values]) => [
        key,
        Object.fromEntries(values.map((value) => [value, true])),
      ]);
      const [one, other] = [lists, Object.fromEntries(sets)].map(toText).map(filtersOf);
      for (const [key, values] of one ?? []) {
        expect(other?.get(key)?.toSorted()).toEqual(values.toSorted());
      }
    }),
  );
});

function toText(value: unknown): string {
  return JSON.stringify(value);
}

test("labels may have an equals sign in their value", () => {
  expect(readLabels(filtersOf('{"label":["a=b=c","d","e="]}'))).toEqual({ a: "b=c", d: "", e: "" });
});

describe("a value", () => {
  const filters = filtersOf('{"name":["^web$","db"],"id":["ab"]}');

  test("matches by prefix", () => {
    expect(matchesPrefix(filters, "id", "abc")).toBe(true);
    expect(matchesPrefix(filters, "id", "cab")).toBe(false);
    expect(matchesPrefix(filters, "other", "cab")).toBe(true);
  });

  test("matches by substring, or with anchors", () => {
    const fitting = ["web", "web2", "mydb2", "x"].filter((name) =>
      matchesPart(filters, "name", name),
    );
    expect(fitting).toEqual(["web", "mydb2"]);
  });
});

test("a key without values does not hide everything", () => {
  expect(readFilters('{"type":[],"name":{}}')).toEqual({ ok: true, value: new Map() });
});
