import * as fc from "fast-check";
import { expect, test } from "vitest";
import { compareFiles } from "./compare-files.ts";

const toSet = (data: Uint8Array) => ({ title: "t", files: [{ path: "f", data }] });
const toText = (lines: readonly string[]) => Buffer.from(lines.map((it) => `${it}\n`).join(""));

function patch(old: readonly string[], diff: string): readonly string[] {
  const lines = [...old];
  for (const hunk of diff.split(/^@@ /m).slice(1)) {
    const [heading = "", ...body] = hunk.slice(0, -1).split("\n");
    const [, oldCount, start, count] = heading.match(/\d+/g).map(Number);
    const side = (other: string) => body.flatMap((it) => (it[0] === other ? [] : it.slice(1)));
    const removed = lines.splice(count === 0 ? start : start - 1, oldCount, ...side("-"));
    expect(removed).toEqual(side("+"));
  }
  return lines;
}

test("applying the difference gives the other file", async () => {
  const lines = fc.array(fc.constantFrom("a", "a", "a", "a", "b", ""), { size: "medium" });
  await fc.assert(
    fc.property(lines, lines, (old, next) => {
      expect(patch(old, compareFiles(toSet(toText(old)), toSet(toText(next))))).toEqual(next);
    }),
  );
});

test("encodings and line endings are no difference, but other bytes are", () => {
  const compare = (data: Uint8Array) => compareFiles(toSet(toText(["é"])), toSet(data));
  expect(compare(Buffer.from("\ufeffé\r\n", "utf16le"))).toBe("");
  expect(compare(Buffer.of(0, 1))).toContain("Binary files differ");
});
