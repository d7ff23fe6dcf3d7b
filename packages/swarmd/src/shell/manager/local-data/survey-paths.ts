// Performs the surveys of host paths on the leader.
import type { Node } from "@swarmkit/proto/types";
import type { VolumeInspection } from "@swarmkit/spec/local-data";
import type { JobStore } from "../../../core/leader/leader-jobs.ts";
import type { Millis } from "../../../core/lib/time.ts";
import {
  PathSurveyor,
  type SurveyAnswers,
  type SurveyJob,
  type SurveyResult,
} from "../../../core/local-data/path-surveyor.ts";
import { deadMountStatus, reportVolume } from "../../../core/local-data/volume-request.ts";
import { hostOf } from "../../../core/model/engine-support.ts";
import type { Clock } from "../../base/clock.ts";
import { waitAtMost } from "../../base/pause.ts";
import { JobRunner } from "../leader/job-runner.ts";
import { type CallNode, NodeError, NodeVolumes } from "./node-volumes.ts";

/** A silent node is asked again while the task waits. */
const surveyMsMax: Millis = 5000;

interface SurveyOptions {
  readonly store: JobStore;
  readonly clock: Clock;
  readonly callNode: CallNode;
}

export function createSurveyRunner(options: SurveyOptions): JobRunner<SurveyJob, SurveyResult> {
  return new JobRunner(
    options,
    () => new PathSurveyor(),
    ({ nodes, survey }, signal) => {
      // A node reports before it inspects a volume, even one that does not exist.
      const name = survey?.path ?? reportVolume;
      return surveyNodes(options, { name, nodes, answerMsMax: surveyMsMax }, signal);
    },
  );
}

interface Question {
  /** A volume's name, or a path of the host. */
  readonly name: string;
  /** The part of a volume that counts. */
  readonly subpath?: string | undefined;
  /** The names that do not keep a path from being bare. */
  readonly ignore?: readonly string[] | undefined;
  readonly nodes: readonly Node[];
  readonly answerMsMax: Millis;
}

/** A node that fails or is slow gives no answer. */
export async function inspectOnNodes(
  options: Pick<SurveyOptions, "callNode" | "clock">,
  question: Question,
  cancel: AbortSignal,
): Promise<SurveyAnswers> {
  return (await surveyNodes(options, question, cancel)).answers;
}

async function surveyNodes(
  { callNode, clock }: Pick<SurveyOptions, "callNode" | "clock">,
  { answerMsMax, ignore, name, nodes, subpath }: Question,
  cancel: AbortSignal,
): Promise<SurveyResult> {
  const over = new AbortController();
  const signal = AbortSignal.any([cancel, over.signal]);
  const answers = new Map<string, VolumeInspection>();
  const unreadableIds: string[] = [];
  const calls = nodes.map(async (node) => {
    const volumes = new NodeVolumes(callNode, { nodeId: node.id, hostname: hostOf(node) });
    const call = { volume: name, operation: "inspect", query: { ignore, subpath } } as const;
    try {
      answers.set(node.id, await volumes.ask(call, signal));
    } catch (error) {
      if (error instanceof NodeError && error.status === deadMountStatus)
        unreadableIds.push(node.id);
    }
  });
  await waitAtMost(clock, answerMsMax, Promise.allSettled(calls));
  over.abort();
  return { answers, unreadableIds };
}
