// The command-line options for each run, in a form that can be sent to a worker thread.
import { plantedBugs } from "./planted-bugs.ts";
import type { RunConfig } from "./run-config.ts";
import type { RunOptions } from "./simulation.ts";

export interface RunRequest {
  readonly config: Partial<RunConfig>;
  /** Part of the title of a planted bug. */
  readonly bug: string | undefined;
}

/** Plants the requested bug in this thread, together with the conditions that expose it. */
export function prepareRuns({ config, bug: bugText }: RunRequest): RunOptions {
  if (bugText === undefined) return { config };
  const bug = plantedBugs.find(({ title }) => title.includes(bugText));
  if (bug === undefined) throw new Error(`no planted bug's title contains "${bugText}"`);
  bug.surround?.();
  bug.spoil?.();
  const { makeManager } = bug;
  return { config: { ...bug.config, ...config }, ...(makeManager && { makeManager }) };
}
