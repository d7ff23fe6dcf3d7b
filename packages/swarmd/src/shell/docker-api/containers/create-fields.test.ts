import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { createFields, type Fields } from "../../../core/docker-api/create-fields.ts";

const definition = new URL("../../../../testdata/container-create-fields.txt", import.meta.url);
/** Fields of older API versions, which the current definition no longer has. */
const removed = ["HostConfig.KernelMemory", "HostConfig.KernelMemoryTCP", "MacAddress"];

function listPaths(table: Fields, prefix = ""): readonly string[] {
  return Object.entries(table).flatMap(([name, { fields, values }]) => [
    `${prefix}${name}`,
    ...listPaths(fields ?? values ?? {}, `${prefix}${name}.`),
  ]);
}

test("the table has exactly the fields of the API definition", () => {
  const defined = readFileSync(definition, "utf8").match(/^[^#\n]+/gm) ?? [];
  expect(listPaths(createFields).toSorted()).toEqual([...defined, ...removed].sort());
});
