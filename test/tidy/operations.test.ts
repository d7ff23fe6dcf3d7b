// Checks the table in test/README.md: every operational procedure in the manual has an end-to-end test, and
// every such test belongs to a procedure.
import { expect, test } from "vitest";
import { findCode, readTable } from "./markdown.ts";
import { readText } from "./repository.ts";

const testPaths = [
  "test/e2e/operations.test.ts",
  "test/e2e/operations-docker.test.ts",
  "test/e2e/restore.test.ts",
  "test/e2e/root-rotation.test.ts",
];

/** Every section of these pages needs a test, except for those in `exemptSections`. */
const procedurePages = [
  "high-availability",
  "recover-quorum",
  "back-up",
  "restore",
  "certificates",
];
const exemptSections = [
  // Explanations without a procedure.
  "How many managers you need",
  "Keep services available",
  // Procedures that rely on other programs, such as restic and pg_dump.
  "Enable backups",
  "Back up a service",
  "Verify backups",
  "Choose how long to keep backups",
  "When a backup fails",
  "Repair the repository",
  "Keep a copy that the swarm cannot delete",
  "Replace a service's data",
  "Bring back a removed service or stack",
  "Recover from the loss of all hosts",
];

/** The test titles of each procedure, by the text of the link to its section. */
function readProcedures(page: string): ReadonlyMap<string, readonly string[]> {
  const rows = readTable(page, "Operational procedures");
  return new Map(
    rows.map(([link = "", tests = ""]) => [
      link.replace(/^\[(.+)\]\(.+\)$/, "$1"),
      findCode(tests),
    ]),
  );
}

function readSections(page: string): readonly string[] {
  return [...page.matchAll(/^## (.+)$/gm)].map(([, title = ""]) => title);
}

function readTitles(source: string): readonly string[] {
  const titles = source.matchAll(/^test(?:\.runIf\(\w+\))?\(\s*"([^"]+)"/gm);
  return [...titles].map(([, title = ""]) => title);
}

const procedures = readProcedures(readText("test/README.md"));
const titles = testPaths.flatMap((path) => readTitles(readText(path)));

test("every procedure in the manual is listed", () => {
  const sections = procedurePages.flatMap((name) =>
    readSections(readText(`docs/how-to/${name}.md`)),
  );
  expect(sections.filter((section) => !procedures.has(section))).toEqual(exemptSections);
});

test("every listed procedure has tests that exist", () => {
  for (const [procedure, names] of procedures) {
    expect(names, `tests of "${procedure}"`).not.toEqual([]);
    for (const name of names) expect(titles, `test of "${procedure}"`).toContain(name);
  }
});

test("every test belongs to a procedure", () => {
  const listed = new Set([...procedures.values()].flat());
  expect(titles.filter((title) => !listed.has(title))).toEqual([]);
});

test("sections and the table are parsed", () => {
  expect(readSections("# P\n\n## A\n\nx\n\n### B\n\n## C\n")).toEqual(["A", "C"]);
  const rows = "| [A](p.md#a) | `one and`, `two` |\n| [B](p.md#b) | none |\n";
  const page = `## Operational procedures\n\n| P | T |\n| --- | --- |\n${rows}`;
  expect([...readProcedures(page)]).toEqual([
    ["A", ["one and", "two"]],
    ["B", []],
  ]);
});
