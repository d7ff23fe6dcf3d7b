import * as fc from "fast-check";
import { expect, test } from "vitest";
import { parse } from "yaml";
import { writeYaml } from "./write-yaml.ts";

test("the output round-trips through YAML 1.1 and 1.2 parsers", async () => {
  const word = fc.constantFrom(
    ..."ab1:#-? \n\t'\"{[&*!|>%@`,~=\\$é",
    "yes",
    "null",
    "0x1f",
    "1e3",
    "12:30",
    ": ",
    " #",
  );
  const text = fc.oneof(
    fc.string(),
    fc.array(word, { maxLength: 8 }).map((words) => words.join("")),
  );
  const { data } = fc.letrec((tie) => ({
    data: fc.dictionary(text, tie("value"), { maxKeys: 4 }),
    value: fc.oneof(
      { depthSize: "small", withCrossShrink: true },
      text,
      fc.integer(),
      fc.boolean(),
      fc.constant(null),
      fc.array(tie("value"), { maxLength: 3 }),
      tie("data"),
    ),
  }));
  await fc.assert(
    fc.property(data, (value) => {
      const written = writeYaml(value as Record<string, never>);
      if (Object.keys(value as object).length === 0) return;
      const plain = JSON.parse(JSON.stringify(value));
      expect(parse(written, { uniqueKeys: false })).toEqual(plain);
      expect(parse(written, { version: "1.1", merge: false })).toEqual(plain);
    }),
    { seed: 18, numRuns: 500 },
  );
});

test("the output is formatted like handwritten YAML", () => {
  const data = {
    name: "a b",
    list: [{ a: 1, b: ["x"] }, [], {}],
    text: "one\n\ntwo\n",
    power: "off",
  };
  expect(writeYaml(data)).toBe(`name: a b
list:
  - a: 1
    b:
      - x
  - []
  - {}
text: |
  one

  two
power: "off"
`);
});

test("escapes the characters that Compose rejects or reads as line breaks", () => {
  const written = writeYaml({ "a\u0085": "\u007f\u0085\u2028\u2029\ufeff\uffff\n" });
  expect(written).toBe('"a\\u0085": "\\u007f\\u0085\\u2028\\u2029\\ufeff\\uffff\\n"\n');
});
