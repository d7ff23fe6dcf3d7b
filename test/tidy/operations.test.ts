// docs/how-to/high-availability.md and its rehearsals: every procedure there is carried out by a test, and every such test
// belongs to one. docs/inside/testing.md says which.
import { expect, test } from "vitest";
import { findCode, readTable } from "./markdown.ts";
import { readText } from "./repository.ts";

const rehearsalsPaths = [
  "test/e2e/operations.test.ts",
  "test/e2e/operations-docker.test.ts",
  "test/e2e/root-rotation.test.ts",
];

/** What the procedures of a page are rehearsed by. */
function readRehearsals(page: string): ReadonlyMap<string, readonly string[]> {
  const rows = readTable(page, "Rehearsals");
  return new Map(rows.map(([procedure = "", tests = ""]) => [procedure, findCode(tests)]));
}

function readSections(page: string): readonly string[] {
  return [...page.matchAll(/^## (.+)$/gm)].map(([, title = ""]) => title);
}

function readTitles(source: string): readonly string[] {
  const titles = source.matchAll(/^test(?:\.runIf\(\w+\))?\(\s*"([^"]+)"/gm);
  return [...titles].map(([, title = ""]) => title);
}

const rehearsals = readRehearsals(readText("docs/inside/testing.md"));
const titles = rehearsalsPaths.flatMap((path) => readTitles(readText(path)));

test("every procedure of docs/how-to/high-availability.md has a rehearsal that is there", () => {
  const sections = readSections(readText("docs/how-to/high-availability.md"));
  expect(sections.length).toBeGreaterThan(5);
  expect([...rehearsals.keys()]).toEqual(sections);
  for (const [section, names] of rehearsals) {
    expect(names, `rehearsals of "${section}"`).not.toEqual([]);
    for (const name of names) expect(titles, `rehearsal of "${section}"`).toContain(name);
  }
});

test("every rehearsal belongs to a procedure", () => {
  const named = new Set([...rehearsals.values()].flat());
  expect(titles.filter((title) => !named.has(title))).toEqual([]);
});

test("procedures and the names of their tests are read", () => {
  expect(readSections("# P\n\n## A\n\nx\n\n### B\n\n## C\n")).toEqual(["A", "C"]);
  const page =
    "## Rehearsals\n\n| P | T |\n| --- | --- |\n| A | `one and`, `two` |\n| B | none |\n";
  expect([...readRehearsals(page)]).toEqual([
    ["A", ["one and", "two"]],
    ["B", []],
  ]);
});
