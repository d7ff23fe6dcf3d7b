// A Vitest setup file that records which parts of the data subsystem's core each test file runs, by V8's block coverage.
// Node strips types without moving any code, so V8's offsets are those of the source files.
import { randomUUID } from "node:crypto";
import { writeFileSync } from "node:fs";
import { Session } from "node:inspector/promises";
import { join } from "node:path";
import { afterAll, expect } from "vitest";
import { coverageVariable, isMeasured, type TestCoverage } from "./coverage.ts";

// A worker runs this file again for each test file, but loads the product's modules only once.
const shared: typeof globalThis & { coverageSession?: Session } = globalThis;
if (shared.coverageSession === undefined) {
  shared.coverageSession = new Session();
  shared.coverageSession.connect();
  await shared.coverageSession.post("Profiler.enable");
  await shared.coverageSession.post("Profiler.startPreciseCoverage", {
    callCount: true,
    detailed: true,
  });
}

afterAll(async () => {
  const { result = [] } =
    (await shared.coverageSession?.post("Profiler.takePreciseCoverage")) ?? {};
  const coverage: TestCoverage = {
    testPath: expect.getState().testPath ?? "",
    scripts: result.filter(({ url }) => isMeasured(url)),
  };
  const directory = process.env[coverageVariable] ?? "";
  writeFileSync(join(directory, `${randomUUID()}.json`), JSON.stringify(coverage));
});
