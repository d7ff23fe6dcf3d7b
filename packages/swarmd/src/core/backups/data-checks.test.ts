import { expect, test } from "vitest";
import { checkSize } from "./data-checks.ts";

const dumps = ["/db.1.dump", "/db.1.postgres.sql", "/db.1.mysql.sql"];

test.each(dumps)("%s is compared with its slot's previous dump, and shows its errors", (path) => {
  for (const previous of dumps) {
    const sizes = { "/db.2.dump": 1e9, "/db.1.data.tar": 1e9, [previous]: 1000 };
    const check = (bytes) => checkSize("db", { path, bytes }, sizes, "no such database");
    expect(check(100)).toBeUndefined();
    for (const bytes of [0, 99]) expect(check(bytes)).toContain("no such database");
  }
});

test("the advice for a shrunken dump suspects the command first", () => {
  const problem = checkSize("db", { path: "/db.1.dump", bytes: 20 }, { "/db.1.dump": 1000 }, "");
  expect(problem).toMatch(/command may have failed.*only if.*--force/);
});
