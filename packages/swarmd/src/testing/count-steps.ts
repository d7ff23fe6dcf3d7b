// Measures cost in function calls instead of time, so results do not depend on the machine or its load.
import { Session } from "node:inspector";

/**
 * Counts the function calls made during `run`, including those in libraries. Work inside V8 built-ins, such as an array
 * search or copy, is not counted.
 */
export function countSteps(run: () => void): number {
  const session = new Session();
  session.connect();
  try {
    session.post("Profiler.enable");
    session.post("Profiler.startPreciseCoverage", { callCount: true, detailed: false });
    run();
    let steps = 0;
    // The callback runs synchronously because the session is on the same thread.
    session.post("Profiler.takePreciseCoverage", (error, { result }) => {
      if (error !== null) throw error;
      for (const { functions } of result) {
        for (const { ranges } of functions) steps += ranges[0]?.count ?? 0;
      }
    });
    return steps;
  } finally {
    session.disconnect();
  }
}
