// Says how long a run is expected to take, and then what it is doing.
import { withProgress } from "../lib/base/progress.ts";
import { say } from "../lib/base/run.ts";
import {
  type Durations,
  estimateRunSeconds,
  estimateSeconds,
  readDurations,
  toKey,
} from "./durations.ts";
import type { Job } from "./jobs.ts";
import type { JobResult } from "./run-jobs.ts";

type RunJob = (job: Job) => Promise<JobResult>;

export interface RunState {
  readonly jobs: readonly Job[];
  /** The seconds for which each running job has run. */
  readonly running: ReadonlyMap<Job, number>;
  readonly finished: ReadonlyMap<Job, number>;
}

const intervalMs = 30_000;

/** `work` must start its jobs with the function that it is given. */
export async function withJobProgress<Result>(
  jobs: readonly Job[],
  run: RunJob,
  work: (run: RunJob) => Promise<Result>,
): Promise<Result> {
  const durations = readDurations();
  const starts = new Map<Job, number>();
  const finished = new Map<Job, number>();
  const expected = formatMinutes(estimateRunSeconds(jobs, durations));
  say(`${jobs.length} jobs take about ${expected} on two cores, and longer the first time.`);
  const describe = (): string => {
    const nowMs = performance.now();
    const running = new Map([...starts].map(([job, startMs]) => [job, (nowMs - startMs) / 1000]));
    return describeRun({ jobs, running, finished }, durations);
  };
  const track: RunJob = async (job) => {
    finished.delete(job);
    starts.set(job, performance.now());
    const result = await run(job);
    starts.delete(job);
    finished.set(job, result.seconds);
    return result;
  };
  return await withProgress(describe, () => work(track), intervalMs);
}

export function describeRun(state: RunState, durations: Durations): string {
  const { finished, jobs, running } = state;
  const left = formatMinutes(estimateSecondsLeft(state, durations));
  const names = [...running.keys()].map(({ name }) => name).join(", ");
  const activity = names === "" ? "preparing" : `running ${names}`;
  return `... ${finished.size} of ${jobs.length} jobs done, about ${left} left; ${activity}`;
}

/** The finished jobs tell how this machine's speed compares with that of the recorded durations. */
function estimateSecondsLeft({ finished, jobs, running }: RunState, durations: Durations): number {
  const sum = (values: Iterable<number>): number => [...values].reduce((a, b) => a + b, 0);
  const recorded = sum(finished.keys().map((job) => estimateSeconds(job, durations)));
  const slowdown = recorded > 0 ? sum(finished.values()) / recorded : 1;
  const pending = jobs.filter((job) => !finished.has(job));
  const remaining = pending.map((job) => {
    const seconds = estimateSeconds(job, durations) * slowdown - (running.get(job) ?? 0);
    return [toKey(job), { seconds: Math.max(0, seconds) }] as const;
  });
  return estimateRunSeconds(pending, Object.fromEntries(remaining));
}

function formatMinutes(seconds: number): string {
  return `${Math.max(1, Math.ceil(seconds / 60))} min`;
}
