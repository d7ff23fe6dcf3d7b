// Prints each failure at once, and again at the very end of the output, because CI systems show only the end of a log.
import { appendFileSync } from "node:fs";
import type { Reporter, SerializedError, TestCase, TestModule } from "vitest/node";
import { toTestPath } from "./durations.ts";

/** Names the file in which the test runner collects the failures. */
export const failureLogVariable = "SWARMKIT_TEST_FAILURE_LOG";

const messageLengthMax = 200;
const detailsLengthMax = 4000;

export class FailureSummaryReporter implements Reporter {
  /** Vitest prints errors only when a run ends, so an interrupted run would lose them. */
  onTestCaseResult(test: TestCase): void {
    for (const error of test.result().errors ?? []) {
      const details = `${error.stack ?? error.message}\n${error["diff"] ?? ""}`;
      process.stdout.write(`FAILED: ${test.name}\n${details.slice(0, detailsLengthMax)}\n`);
    }
  }

  onTestRunEnd(modules: readonly TestModule[], unhandled: readonly SerializedError[]): void {
    const log = process.env[failureLogVariable];
    if (log === undefined) return;
    const lines = [...modules.flatMap(describeModule), ...describe("unhandled error", unhandled)];
    appendFileSync(log, lines.map((line) => `${line}\n`).join(""));
  }
}

/** Only the first failed test of a file is listed, because the later ones often fail as a consequence. */
function describeModule(module: TestModule): readonly string[] {
  const path = toTestPath(module.moduleId);
  const [test] = module.children.allTests("failed");
  if (test !== undefined) return describe(`${path} > ${test.name}`, test.result().errors ?? []);
  const hooks = [module, ...module.children.allSuites()].flatMap((suite) => suite.errors());
  return describe(path, hooks);
}

function describe(where: string, [error]: readonly SerializedError[]): readonly string[] {
  if (error === undefined) return [];
  return [`FAILED: ${where}: ${error.message.replace(/\s+/g, " ").slice(0, messageLengthMax)}`];
}
