import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { fillVariables, parseEnvironmentFile, parseVariables } from "./environment.ts";

const clean = "A=1\nB=x, \"y\" = 'z' # no comment\n\n  # a comment\nÄ=ü\nEMPTY=\nHOME\n";
const variables = ["A=1", "B=x, \"y\" = 'z' # no comment", "Ä=ü", "EMPTY=", "HOME"];

describe("an env file", () => {
  const utf16 = (text: string): Buffer => Buffer.from(`\ufeff${text}`, "utf16le");
  test.each<[string, Uint8Array]>([
    ["as it should be", Buffer.from(clean)],
    ["without an end of its last line", Buffer.from(clean.trimEnd())],
    ["with Windows' line ends", Buffer.from(clean.replaceAll("\n", "\r\n"))],
    ["with old Macs' line ends", Buffer.from(clean.replaceAll("\n", "\r"))],
    ["with a mark before the text", Buffer.from(`\ufeff${clean}`)],
    ["in UTF-16", utf16(clean)],
    ["in UTF-16, the other way round", utf16(clean).swap16()],
    ["with spaces before its lines", Buffer.from(clean.replaceAll(/^(?=\S)/gm, " \t"))],
  ])("%s gives the same variables", (_, bytes) => {
    expect(parseEnvironmentFile(bytes)).toEqual({ ok: true, value: variables });
  });

  test.each([
    ["A=1\n=2", "line 2 has no name before ="],
    ["export A=1", "line 1 starts with export"],
    ["A B=1", "line 1 has a space in the variable name"],
    ["A =1", "line 1 has a space in the variable name"],
    ["some words", "line 1 has a space in the variable name"],
  ])("%j is refused", (text, why) => {
    expect(parseEnvironmentFile(Buffer.from(text))).toMatchObject({ ok: false, why });
  });

  test("that is binary is rejected", () => {
    const why = "it is not UTF-8 or UTF-16 text";
    for (const bytes of [Buffer.from("A=ü", "latin1"), Buffer.from("A=1\0")]) {
      expect(parseEnvironmentFile(bytes)).toMatchObject({ ok: false, why });
    }
  });

  test("with arbitrary bytes is parsed or rejected", async () => {
    await fc.assert(
      fc.property(fc.uint8Array(), (bytes) => {
        const parsed = parseEnvironmentFile(bytes);
        if (parsed.ok)
          expect(parsed.value.filter((variable) => /^=|^$/.test(variable))).toEqual([]);
      }),
      { seed: 7 },
    );
  });
});

test("a name without a value prints a note, or takes its value from the environment", () => {
  expect(parseVariables(["A=1"])).toEqual({ ok: true, value: ["A=1"] });
  expect(parseVariables(["A"])).toMatchObject({
    value: ["A"],
    note: expect.stringContaining("NAME=VALUE"),
  });
  expect(parseVariables(["=1"])).toMatchObject({ ok: false });
  expect(fillVariables(["A", "B", "C=3"], { A: "1", C: "x" })).toEqual(["A=1", "B", "C=3"]);
});
