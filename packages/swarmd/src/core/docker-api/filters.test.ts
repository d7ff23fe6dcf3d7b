import fc from "fast-check";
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
])("%s are understood", (_, text) => {
  expect([...filtersOf(text)]).toEqual([
    ["label", ["a=b", "c"]],
    ["name", ["web"]],
  ]);
});

test.each([null, "", "{}"])("%j is no filter", (text) => {
  expect(filtersOf(text).size).toBe(0);
});

test.each(["nonsense", "[]", "null", "7", '{"name":7}', '{"name":[7]}', '{"name":"web"}'])(
  "%s is refused",
  (text) => {
    const message = `invalid filter: ${text} does not have the form {"KEY":["VALUE"]}`;
    expect(readFilters(text)).toEqual({ ok: false, code: "invalid-argument", message });
  },
);

test("a key that a list has not is refused", () => {
  const message = "invalid filter 'colour'";
  expect(readFilters('{"colour":["red"]}', ["name"])).toMatchObject({ ok: false, message });
});

test("more values than anybody needs are refused", () => {
  const names = Array.from({ length: 10_001 }, (_, index) => `name${index}`);
  expect(readFilters(JSON.stringify({ name: names }))).toMatchObject({ ok: false });
  expect(readFilters(JSON.stringify({ name: names.slice(1) }))).toMatchObject({ ok: true });
});

test("any text gives filters or a refusal", () => {
  const text = fc.oneof(
    fc.string(),
    fc.json(),
    fc.dictionary(fc.string(), fc.jsonValue()).map(toText),
  );
  fc.assert(
    fc.property(text, (given) => {
      const outcome = readFilters(given);
      if (!outcome.ok) return outcome.message.length < 200;
      return [...outcome.value.values()].flat().every((value) => typeof value === "string");
    }),
  );
});

test("both forms mean the same", () => {
  const words = fc.dictionary(fc.string(), fc.uniqueArray(fc.string()));
  fc.assert(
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

  test("fits by its beginning", () => {
    expect(matchesPrefix(filters, "id", "abc")).toBe(true);
    expect(matchesPrefix(filters, "id", "cab")).toBe(false);
    expect(matchesPrefix(filters, "other", "cab")).toBe(true);
  });

  test("fits by a part of it, or by its ends", () => {
    const fitting = ["web", "web2", "mydb2", "x"].filter((name) =>
      matchesPart(filters, "name", name),
    );
    expect(fitting).toEqual(["web", "mydb2"]);
  });
});

test("a key without values does not hide everything", () => {
  expect(readFilters('{"type":[],"name":{}}')).toEqual({ ok: true, value: new Map() });
});
