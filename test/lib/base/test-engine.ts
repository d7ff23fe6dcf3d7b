import { skip } from "../../../scripts/lib/base/skip.ts";

/** The socket of the Docker engine that tests may use. Empty if no engine is available. */
export const testEngine: string = process.env["SWARMKIT_TEST_ENGINE"] ?? "";

/** Whether there is an engine. Reports `what` as skipped if not. */
export function hasEngineFor(what: string): boolean {
  return testEngine !== "" || skip(what, "no Docker engine (SWARMKIT_TEST_ENGINE is not set)");
}
