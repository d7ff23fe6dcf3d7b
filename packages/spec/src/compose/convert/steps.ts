// Converts `pre_start`, `post_start` and `pre_stop` to members of a pod.
import type { DeepPartial, ServiceSpec } from "@swarmkit/proto/types";
import { mainRole } from "../../pods/members.ts";
import { privilegedPolicy, pullPolicy } from "../../policies/container-policies.ts";
import { cronPolicy } from "../../policies/cron-policies.ts";
import { toPolicyLabel } from "../../policies/policy.ts";
import { imageLabel } from "../../stack/labels.ts";
import type { ComposeHook } from "../model/rare.ts";
import type { ComposeService } from "../model/service.ts";
import { placeOf } from "../shape/origin.ts";
import { convertEnvironment } from "./container.ts";
import { toServiceName, withStackLabel } from "./names.ts";
import * as restrictions from "./restrictions.ts";
import type { ServiceReport } from "./service-report.ts";
import type { StackPart, StackService } from "./types.ts";

export const stepKinds = [
  ["pre_start", "PRE_START"],
  ["post_start", "POST_START"],
  ["pre_stop", "PRE_STOP"],
] as const;

/** A Compose service that becomes a container of a pod. */
export interface PodSource {
  readonly written: ComposeService;
  readonly converted: StackService;
  readonly report: ServiceReport;
}

export function convertSteps(
  stack: string,
  source: PodSource,
  main: PodSource,
): readonly StackPart[] {
  const { converted, report, written } = source;
  const hasHook = source === main && canUseHook(converted.spec);
  if (!hasHook) warnOfRepetition(source, main.converted.spec);
  return stepKinds.flatMap(([key, kind]) =>
    (written[key] ?? []).map((hook, index): StackPart => {
      const name = `${converted.key}.${key}.${index + 1}`;
      const place = placeOf(written[key], index);
      checkHook(hook, `${key}[${index}]`, kind === "PRE_START", report);
      const runsOnce = kind === "PRE_START" && hasHook && hook.per_replica !== true;
      const service: StackService = {
        ...converted,
        key: name,
        name: toServiceName(stack, name),
        spec: toStepSpec(stack, hook, converted),
        seccompPath: undefined,
        build: undefined,
        bindSources: [],
        place,
        keyPlaces: new Map(place && [["image", place]]),
      };
      return { role: { ...mainRole, name, kind, parent: converted.key, runsOnce }, service };
    }),
  );
}

/** A hook runs on one node, beside the old version. A step that prepares storage must run where each task starts. */
function canUseHook({ annotations, global, replicated, task }: DeepPartial<ServiceSpec>): boolean {
  const writes = task?.container?.mounts?.some(
    ({ readonly, type }) => !readonly && type !== "TMPFS",
  );
  const isScheduled = annotations?.labels?.[cronPolicy.label] !== undefined;
  return (global ?? replicated) !== undefined && !isScheduled && !writes;
}

function warnOfRepetition({ report, written }: PodSource, pod: DeepPartial<ServiceSpec>): void {
  const count = pod.replicated?.replicas ?? pod.replicatedJob?.totalCompletions ?? Infinity;
  if (count < 2 || !written.pre_start?.some(({ per_replica }) => per_replica !== true)) return;
  report.warn("pre_start", "runs in every task, possibly at the same time", [
    "one run cannot prepare the volumes or sidecars of tasks on several nodes",
    "set per_replica: true to confirm, or move a step that must run once to x-pre_deploy",
  ]);
}

function checkHook(hook: ComposeHook, path: string, isInit: boolean, report: ServiceReport): void {
  if (!hook.command?.length && !(isInit && hook.image))
    report.refuse(path, ["it has no command", "add one"]);
  for (const key of isInit ? [] : (["image", "per_replica"] as const)) {
    if (hook[key] === undefined) continue;
    report.refuse(`${path}.${key}`, restrictions.initOnly.reason, placeOf(hook, key));
  }
}

function toStepSpec(
  stack: string,
  hook: ComposeHook,
  parent: StackService,
): DeepPartial<ServiceSpec> {
  const { command, image = "", privileged = false, user = "", working_dir: dir = "" } = hook;
  const labels = withStackLabel(stack, undefined);
  const policies = {
    ...toPolicyLabel(privilegedPolicy, privileged),
    ...toPolicyLabel(
      pullPolicy,
      parent.spec.annotations?.labels?.[pullPolicy.label] === "never" ? "never" : "missing",
    ),
  };
  const env = convertEnvironment(hook);
  return {
    annotations: { labels: { ...labels, ...policies, ...(image && { [imageLabel]: image }) } },
    task: { container: { image, labels, args: command ?? [], env, user, dir } },
  };
}
