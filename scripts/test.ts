// Everything that must hold before a change lands: the checks, then the tests, those that need a
// Docker engine included. An engine is started for them where that is possible, and is a must in CI.
import { setPriority } from "node:os";
import { buildPrograms } from "./build.ts";
import { check } from "./check.ts";
import { testNewestEngine } from "./engines.ts";
import { testWithEngine } from "./test/engine-tests.ts";

const isCi = process.env["CI"] === "true";
/** What has to hold on the newest engine too; the others of its tests take longer than CI has (`pnpm engines`). */
const onNewestEngine = [
  "test/integration/application.test.ts",
  "test/integration/engine-overlays.test.ts",
  "test/integration/name-resolution.test.ts",
  "test/integration/container-fields.test.ts",
  "test/integration/docker-executor.test.ts",
  "test/integration/dockerd-joins.test.ts",
  "test/e2e/service-docker.test.ts",
];

/** Runs the tests with an engine if there can be one; the exit status. */
async function testAll(): Promise<number> {
  if (!check(["types", "lint and format", "imports", "generated code"])) return 1;
  await buildPrograms();
  const vitest = process.argv.slice(2);
  const status = await testWithEngine({ vitest, isOptional: !isCi, mayShare: true });
  if (status !== 0 || !isCi) return status;
  return (await testNewestEngine(onNewestEngine)) ? 0 : 1;
}

// Else each swarmd would go before its test, and before the swarms of all others, which are to answer in time.
setPriority(1);
process.exitCode = await testAll();
