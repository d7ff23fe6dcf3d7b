import * as fc from "fast-check";
import { expect, test } from "vitest";
import { stringify } from "yaml";
import { surveyYaml } from "./survey-yaml.ts";

function countValues(text: string): number {
  let count = 0;
  surveyYaml(text, () => {
    count += 1;
  });
  return count;
}

test("counts each value of a document once, in block and flow style", async () => {
  const sizeOf = (value: unknown): number =>
    typeof value === "object" && value !== null
      ? Object.values(value).reduce((sum: number, part) => sum + sizeOf(part), 1)
      : 1;
  const styles = fc.constantFrom("block" as const, "flow" as const);
  await fc.assert(
    fc.property(fc.jsonValue({ maxDepth: 4 }), styles, (value, collectionStyle) => {
      expect(countValues(stringify(value, { collectionStyle }))).toBe(sizeOf(value));
    }),
    { seed: 1, numRuns: 60 },
  );
});

test.each([
  ["# only\n\n# comments\n", 0],
  ["-\n-\n-\n", 4],
  ["a:\nb:\n", 3],
  ["? a\n: b\n? c\nd: e\n", 4],
  ["[a: b, c,]", 4],
  ["{a, b: [], c: &x !t d}", 4],
  ["---\na\n...\n---\n---\nb\n", 3],
  ["a: |\n  - b: [c, d]\ne: '- f, g'\n", 3],
])("%j has %i values", (text, count) => {
  expect(countValues(text)).toBe(count);
});
