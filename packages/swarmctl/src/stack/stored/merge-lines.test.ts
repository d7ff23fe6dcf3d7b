import { expect, test } from "vitest";
import { mergeLines } from "./merge-lines.ts";

test.each([
  ["A b c d", "a b c D", "A b c D"],
  ["x a b c d", "a b c d y", "x a b c d y"],
  ["a c d", "a b c", "a c"],
  ["a B c d", "a B c d", "a B c d"],
  ["a B c d", "a X c D", "a <<<<<<< B ======= X >>>>>>> c D"],
  ["a c d", "a X c d", "a <<<<<<< ======= X >>>>>>> c d"],
  ["a b x c d", "a b y c d", "a b <<<<<<< x ======= y >>>>>>> c d"],
])("from a b c d, %s and %s merge to %s", (mine, theirs, wanted) => {
  const toText = (words: string): string => words.replaceAll(" ", "\n");
  const { hasOverlap, text } = mergeLines(toText("a b c d"), toText(mine), toText(theirs), "ann");
  expect(text.replace(/ (yours|ann)/g, "")).toBe(toText(wanted));
  expect(hasOverlap).toBe(wanted.includes("<"));
});

test("a large file is merged as a whole", () => {
  const text = Array.from({ length: 6000 }, (_, at) => at).join("\n");
  expect(mergeLines(text, `a${text}`, text, "ann")).toEqual({
    text: `a${text}`,
    hasOverlap: false,
  });
  expect(mergeLines(text, `a${text}`, `${text}b`, "ann").hasOverlap).toBe(true);
});
