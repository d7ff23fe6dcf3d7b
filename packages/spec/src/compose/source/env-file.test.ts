import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { parseEnvFile } from "./env-file.ts";

const shell: Readonly<Record<string, string>> = { TAG: "3" };
const parse = (text: string) => parseEnvFile(text, (name) => shell[name]);

function read(text: string) {
  const parsed = parse(text);
  return parsed.ok ? Object.fromEntries(parsed.variables) : parsed;
}

describe("an env file", () => {
  test("has a variable on each line, with and without quotes", () => {
    const text = [
      "# a comment",
      "",
      "PLAIN=two words # a comment",
      "HASH=a#b",
      "  export EXPORTED = x ",
      'DOUBLE="$TAG \\$TAG \\n \\"q\\"" # more',
      "SINGLE='$TAG \\n it\\'s'",
      "YAML: style",
      "EMPTY=",
      "TAG",
      "GONE",
      "LATER=${PLAIN}!",
    ].join("\r\n");
    expect(read(text)).toEqual({
      PLAIN: "two words",
      HASH: "a#b",
      EXPORTED: "x",
      DOUBLE: '3 $TAG \n "q"',
      SINGLE: "$TAG \\n it's",
      YAML: "style",
      EMPTY: "",
      TAG: "3",
      LATER: "two words!",
    });
  });

  test("supports multiline values", () => {
    expect(read('KEY="-----BEGIN\nabc\n-----END"\nNEXT=1')).toEqual({
      KEY: "-----BEGIN\nabc\n-----END",
      NEXT: "1",
    });
  });

  test.each([
    ['A=1\n\nB="open', 3, 'a " is not closed'],
    ["two words=1", 1, "a variable name contains a space"],
    ["A=1\n=2", 2, "the name before = is missing"],
    ['A="a" b', 1, "there is text after the closing quote"],
    ["A=${x/y}", 1, '"${x/y}" is not a valid variable reference'],
  ])("%j is refused with its line", (text, line, why) => {
    expect(parse(text)).toMatchObject({ ok: false, line, why });
  });

  test("with arbitrary text is parsed or rejected", async () => {
    const piece = fc.constantFrom(
      "A",
      "=",
      '"',
      "'",
      "\\",
      "$",
      "{",
      "}",
      "\n",
      "#",
      " ",
      ":",
      "é",
    );
    const texts = fc.array(piece, { maxLength: 40 }).map((pieces) => pieces.join(""));
    await fc.assert(
      fc.property(texts, (text) => {
        const parsed = parse(text);
        return parsed.ok || parsed.line >= 1;
      }),
      { seed: 18 },
    );
  });

  test("round-trips quoted values", async () => {
    const quote = (text: string) => `"${text.replace(/["\\$]/g, "\\$&").replaceAll("\r", "\\r")}"`;
    await fc.assert(
      fc.property(fc.string({ unit: "grapheme" }), (text) => {
        expect(read(`A=${quote(text)}`)).toEqual({ A: text });
      }),
      { seed: 18 },
    );
  });
});
