import { describe, expect, test } from "vitest";
import { interpolate } from "./interpolate.ts";

const variables: Readonly<Record<string, string>> = { TAG: "3", NONE: "", DIR: "/srv" };
const lookup = (name: string) => variables[name];

describe("variable interpolation", () => {
  test.each([
    ["web:$TAG-slim", "web:3-slim"],
    ["${TAG}${DIR}", "3/srv"],
    ["${LOST:-x}${NONE:-x}${NONE-x}", "xx"],
    ["${TAG:+on}${NONE:+on}${NONE+on}", "onon"],
    ["${LOST:-${NONE:-${TAG}}}", "3"],
    ['${LOST:-{"a": 1}}', '{"a": 1}'],
    ["${TAG:-$LOST}", "3"],
    ["$$TAG costs $5, $(date), 5$", "$TAG costs $5, $(date), 5$"],
    ["é$TAG", "é3"],
  ])("%s is %s", (text, expected) => {
    expect(interpolate(text, lookup)).toEqual({ ok: true, text: expected, unset: [] });
  });

  test("reports unset variables", () => {
    expect(interpolate("$LOST-$TAG-${GONE}", lookup)).toEqual({
      ok: true,
      text: "-3-",
      unset: ["LOST", "GONE"],
    });
  });

  test.each([
    ["${TAG", "is not a valid variable reference"],
    ["${TAG/a/b}", "is not a valid variable reference"],
    ["${ TAG }", "is not a valid variable reference"],
    ["${TAG:}", "is not a valid variable reference"],
    ["${LOST:?say which}", "variable LOST is not set (say which)"],
    ["${NONE:?}", "variable NONE is empty"],
    // A hash of a password: without it nobody could log in, and nobody would know why.
    ["${HASH:-$apr1$zJ}", "a default value contains $apr1, but variable apr1 is not set"],
  ])("%s is refused", (text, why) => {
    const result = interpolate(text, lookup);
    expect(result.ok ? result : result.why).toContain(why);
  });

  test("rejects defaults that are nested too deeply", () => {
    const text = `${"${A:-".repeat(5000)}x${"}".repeat(5000)}`;
    expect(interpolate(text, lookup).ok).toBe(false);
  });
});
