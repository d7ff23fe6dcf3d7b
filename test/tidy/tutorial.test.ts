// Every section of docs/tutorial.md that has commands is run by a test.
import { expect, test } from "vitest";
import { findSteps } from "../lib/apps/shop-tutorial.ts";
import { readFiles, readText } from "./repository.ts";

test("every step of the tutorial is run by a test", () => {
  const run = readFiles(/^test\/.*\.ts$/).flatMap(({ text }) =>
    [...text.matchAll(/readTutorialStep\("([^"]+)"\)/g)].map(([, heading]) => heading),
  );
  const steps = [...findSteps(readText("docs/tutorial.md")).keys()];
  expect(steps.length).toBeGreaterThan(5);
  expect([...new Set(run)].sort()).toEqual(steps.sort());
});

test("a step consists of the shell blocks of one section", () => {
  const block = (language: string, code: string) => `\`\`\`${language}\n${code}\n\`\`\`\n`;
  const page = `# T\n## A\n${block("sh", "one")}${block("text", "output")}${block("sh", "two")}## B\nProse.\n`;
  expect([...findSteps(page)]).toEqual([["A", "one\ntwo\n"]]);
});
