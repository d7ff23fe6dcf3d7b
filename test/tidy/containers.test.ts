// The pages of executors list every field of a container's specification, one of them beside the tests that show it.
import { expect, test } from "vitest";
import { firstCode, readTable } from "./markdown.ts";
import { readText } from "./repository.ts";

const fields = readFields(readText("packages/proto/gen/types.ts"), "ContainerSpec");
const pages = ["test/README.md", "docs/reference/process-executor.md"];
/** Files of tests, with the column of test/README.md that names their tests. */
const testsPaths = [
  ["test/integration/container-fields.test.ts", 2],
  ["test/integration/process-fields.test.ts", 3],
] as const;

function readRows(page: string): ReturnType<typeof readTable> {
  return readTable(readText(page), "Fields of a container");
}

/** The properties of a generated type. */
function readFields(types: string, name: string): readonly string[] {
  const [, body = ""] = new RegExp(`^export interface ${name} .*{([^}]*)^}`, "m").exec(types) ?? [];
  return [...body.matchAll(/^ {2}readonly (\w+)/gm)].map(([, field = ""]) => field);
}

/** Whether a file of tests has one of this name, or a table of cases with this key. */
function hasTest(tests: string, name: string): boolean {
  return tests.includes(`("${name}", async`) || new RegExp(`^ {2}${name}: `, "m").test(tests);
}

test.each(pages)("%s lists the fields of ContainerSpec", (page) => {
  expect(fields.length).toBeGreaterThan(25);
  expect(readRows(page).map(([field]) => firstCode(field))).toEqual(fields);
});

test.each(testsPaths)("the tests of %s that test/README.md names exist", (path, column) => {
  const tests = readText(path);
  const names = readRows("test/README.md").map((row) => firstCode(row[column]));
  expect(names.filter((name) => !hasTest(tests, name))).toEqual([]);
});

test("fields are read from a type, and tests found by name or key", () => {
  const types =
    "export interface A extends B {\n  readonly one: string;\n  /** x */\n  readonly two?: X;\n}\n";
  expect(readFields(types, "A")).toEqual(["one", "two"]);
  const tests = 'const seen = {\n  image: {},\n};\ntest("a name", async () => {});';
  expect(["image", "a name", "other"].map((name) => hasTest(tests, name))).toEqual([
    true,
    true,
    false,
  ]);
});
