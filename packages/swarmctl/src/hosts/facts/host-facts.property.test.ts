import * as fc from "fast-check";
import { expect, test } from "vitest";
import { printFacts } from "../../testing/fake-host.ts";
import { checkHost } from "../doctor/check-host.ts";
import { factMark, hostFactsScript } from "./facts-script.ts";
import { readHostFacts } from "./host-facts.ts";

/** Every key that the script has. */
const keys = [...new Set(hostFactsScript.match(/(?<=report(?:_lines|_file)? )[a-z][a-z0-9-]+/g))];
const seed = 21;

const line = fc.oneof(
  fc.tuple(fc.constantFrom(...keys), fc.string({ unit: "binary" })).map(([key, text]) => {
    return `${factMark}${key} ${text}`;
  }),
  // As hosts write it, but out of place.
  fc
    .tuple(fc.constantFrom(...keys), fc.constantFrom(...printFacts().split("\n")))
    .map(([key, text]) => `${factMark}${key} ${text.replace(/^\S+ /, "")}`),
  fc.string(),
);

test("arbitrary host output is parsed and checked, and yields no invalid number", async () => {
  expect(keys.length).toBeGreaterThan(20);
  await fc.assert(
    fc.property(fc.array(line, { maxLength: 60 }), (lines) => {
      const facts = readHostFacts(lines.join("\n"));
      for (const value of Object.values(facts)) {
        if (typeof value === "number") expect(value).toBeGreaterThanOrEqual(0);
      }
      for (const { port } of facts.takenPorts ?? []) expect(port).toBeLessThan(65_536);
      for (const { remedy, what, why } of checkHost(facts)) {
        expect([remedy, what, why]).not.toContain("");
        expect(`${remedy}${what}${why}`).not.toMatch(/undefined|NaN/);
      }
    }),
    { seed, numRuns: 2000 },
  );
});

test("truncated output yields no fact that the full output lacks", async () => {
  const output = printFacts();
  const whole = readHostFacts(output);
  await fc.assert(
    fc.property(fc.nat(output.length), (length) => {
      const cut = output.slice(0, output.lastIndexOf("\n", length) + 1);
      const facts = readHostFacts(cut);
      for (const [name, value] of Object.entries(facts)) {
        if (value === undefined || name === "needsNoEngine" || name === "engineAnswers") continue;
        expect(value).toEqual(whole[name as keyof typeof whole]);
      }
    }),
    { seed },
  );
});
