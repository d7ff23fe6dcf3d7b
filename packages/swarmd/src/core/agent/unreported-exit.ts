// Decides what happens to a task whose process is gone while the engine has not reported its exit.
import type { Task } from "@swarmkit/proto/types";
import { restartCondition } from "@swarmkit/spec";
import type { Millis } from "../lib/time.ts";

/** A `slow` engine is late with a response, but has no fault yet. */
export type EngineCondition = "responding" | "slow" | "faulty";

/** Milliseconds after the exit. The wait for an exit code outlasts an ordinary restart of the engine. */
const limits = {
  responding: { unroute: 3000, fail: 15_000, exitCode: 120_000 },
  slow: { unroute: 1000, fail: 15_000, exitCode: 120_000 },
  faulty: { unroute: 0, fail: 1000, exitCode: 30_000 },
} as const;

export function judgeUnreportedExit(
  task: Task,
  engine: EngineCondition,
  deadMs: Millis,
): "wait" | "unroute" | "fail" {
  const { exitCode, fail, unroute } = limits[engine];
  const needsExitCode = task.jobIteration !== undefined || restartCondition(task) !== "ANY";
  if (deadMs >= (needsExitCode ? exitCode : fail)) return "fail";
  return deadMs >= unroute ? "unroute" : "wait";
}
