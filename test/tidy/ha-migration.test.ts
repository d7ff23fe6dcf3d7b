// Runs the migration of examples/ha with stand-ins for its database and its clock.
import { spawnSync } from "node:child_process";
import { describe, expect, test } from "vitest";
import { hasProgramsFor } from "../../scripts/lib/debian/test-programs.ts";

const program = `
import contextlib, runpy, sys, types
class OperationalError(Exception): pass
now, ready_at = 0, float(sys.argv[1])
def sleep(seconds):
    global now
    now += seconds
@contextlib.contextmanager
def transaction():
    if now < ready_at: raise OperationalError("timeout expired")
    yield types.SimpleNamespace(execute=str)
sys.modules["time"] = types.SimpleNamespace(monotonic=lambda: now, sleep=sleep)
sys.modules["psycopg2"] = types.SimpleNamespace(OperationalError=OperationalError)
sys.modules["database"] = types.SimpleNamespace(transaction=transaction)
runpy.run_path("examples/ha/web/migrate.py")`;

function migrate(readyAfterSeconds: number) {
  return spawnSync("python3", ["-B", "-c", program, `${readyAfterSeconds}`], { encoding: "utf8" });
}

describe.runIf(hasProgramsFor("the migration of examples/ha", ["python3"]))("the migration", () => {
  test("outlasts a failover of the database", () => {
    expect(migrate(60)).toMatchObject({ status: 0, stdout: "the schema is up to date\n" });
  });

  test("fails with the database's error before its hook times out", () => {
    const stderr = expect.stringMatching(/OperationalError: timeout expired\n$/);
    expect(migrate(600)).toMatchObject({ status: 1, stderr });
  });
});
