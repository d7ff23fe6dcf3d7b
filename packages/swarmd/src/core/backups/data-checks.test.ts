import { expect, test } from "vitest";
import { aService, aTask } from "../../testing/builders.ts";
import { ControlCaller } from "../../testing/control-caller.ts";
import { checkNested, checkSize, checkStaleMounts, describeErrorOutput } from "./data-checks.ts";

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

test.each([
  [["/data/cache"], undefined],
  [
    ["/data/cache", "/data/db"],
    expect.stringContaining("the data in /data/db is not in volume data"),
  ],
])("of the anonymous volumes at %j, only one that no spec mounts is an error", (paths, error) => {
  const mounts = [
    { type: "VOLUME", source: "data", target: "/data" },
    { type: "VOLUME", target: "/data/cache/" },
  ];
  const service = aService({ spec: { task: { container: { mounts } } } });
  const view = new ControlCaller().add("service", service).store.view();
  expect(checkNested(view, "data", paths)).toEqual(error);
});

test.each([
  ["/db.1.dump", "", ""],
  ["/db.1.dump", "notice", expect.stringContaining("wrote error output: notice")],
  ["/db.1.postgres.sql", "notice", ""],
  ["/db.1.postgres.sql", "notice [preset] a role was skipped", "a role was skipped"],
])("the warning for %s with the error output '%s'", (path, output, warning) => {
  expect(describeErrorOutput(path, output)).toEqual(warning);
});

test("a stale mount stops a backup only while its task exists", () => {
  const view = new ControlCaller().add("task", aTask()).store.view();
  const check = (...ids) => checkStaleMounts(view, { hostname: "h1", source: "/srv/db" }, ids);
  expect(check("removed")).toBeUndefined();
  expect(check("removed", "task-1")).toContain("still writes to the directory that was at /srv/db");
  const file = { hostname: "h1", source: "/srv/db" };
  expect(checkStaleMounts(view, file, ["task-1"], true)).toMatch(/the file that.*task exec/);
});
