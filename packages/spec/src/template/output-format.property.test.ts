import * as fc from "fast-check";
import { expect, test } from "vitest";
import { parseOutputFormat } from "./output-format.ts";
import { fromJson } from "./read-json.ts";
import { writeJson } from "./write-json.ts";

test("JSON round-trips", async () => {
  await fc.assert(
    fc.property(fc.jsonValue(), (value) => {
      const sent: unknown = JSON.parse(JSON.stringify(value));
      expect(JSON.parse(writeJson(fromJson(sent)))).toEqual(sent);
    }),
  );
});

const words = [
  ".",
  ".a",
  ".a.b",
  "$",
  "$x",
  "$x := .a",
  "nil",
  "true",
  "1",
  "-1",
  '"a"',
  "`b`",
  "(",
  ")",
  "|",
  "json",
  "upper",
  "title",
  "split",
  "join",
  "truncate",
  "pad",
  "index",
  "slice",
  "len",
  "eq",
  "ne",
  "lt",
  "print",
  "println",
  'printf "%s"',
  'printf "%.2f"',
  "and",
  "or",
  "not",
  ").a",
];
const keywords = ["if", "with", "range", "else", "end", "break", "define", "template", "block", ""];

/** Templates that are nearly right. */
const template = fc
  .array(
    fc.tuple(fc.constantFrom(...keywords), fc.array(fc.constantFrom(...words), { maxLength: 4 })),
    { maxLength: 6 },
  )
  .map((actions) => actions.map(([word, rest]) => `{{${word} ${rest.join(" ")}}}x`).join(""));

test("any template and input yield output or an error", async () => {
  await fc.assert(
    fc.property(template, fc.jsonValue(), (text, value) => {
      const format = parseOutputFormat(text);
      const printed = format.ok ? format.value(fromJson({ a: value })) : format;
      expect(typeof (printed.ok ? printed.value : printed.message)).toBe("string");
    }),
    { numRuns: 1000 },
  );
});
