// Performs the surveys of host paths on the leader.
import type { VolumeInspection } from "@swarmkit/spec/local-data";
import type { JobStore } from "../../../core/leader/leader-jobs.ts";
import type { Millis } from "../../../core/lib/time.ts";
import {
  PathSurveyor,
  type SurveyAnswers,
  type SurveyJob,
} from "../../../core/local-data/path-surveyor.ts";
import { hostOf } from "../../../core/model/engine-support.ts";
import type { Clock } from "../../base/clock.ts";
import { waitAtMost } from "../../base/pause.ts";
import { JobRunner } from "../leader/job-runner.ts";
import { type CallNode, NodeVolumes } from "./node-volumes.ts";

const answerMsMax: Millis = 5000;

interface SurveyOptions {
  readonly store: JobStore;
  readonly clock: Clock;
  readonly callNode: CallNode;
}

export function createSurveyRunner(options: SurveyOptions): JobRunner<SurveyJob, SurveyAnswers> {
  return new JobRunner(
    options,
    () => new PathSurveyor(),
    (job, signal) => ask(options, job, signal),
  );
}

/** A node that fails or is slow gives no answer, and is asked again while the task waits. */
async function ask(
  { callNode, clock }: SurveyOptions,
  { nodes, survey }: SurveyJob,
  term: AbortSignal,
): Promise<SurveyAnswers> {
  const over = new AbortController();
  const signal = AbortSignal.any([term, over.signal]);
  const answers = new Map<string, VolumeInspection>();
  const calls = nodes.map(async (node) => {
    const volumes = new NodeVolumes(callNode, { nodeId: node.id, hostname: hostOf(node) });
    answers.set(node.id, await volumes.ask({ volume: survey.path, operation: "inspect" }, signal));
  });
  await waitAtMost(clock, answerMsMax, Promise.allSettled(calls));
  over.abort();
  return answers;
}
