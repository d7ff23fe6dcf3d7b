// Explains a task that has started, and waits for its health check to pass for the first time.
import type { Duration, Task } from "@swarmkit/proto/types";
import { isInOvertime, overtimeMsMax } from "../health.ts";
import { fromDuration } from "../index.ts";
import { readLabel, taskMarkers } from "../labels.ts";
import { isPod } from "../pods/members.ts";
import { readProof } from "../releases/proof.ts";
import { advise } from "../text/action.ts";
import { formatSpan, toMs } from "../text/time.ts";
import type { Reason } from "./reason.ts";

/** Docker's defaults. */
const [intervalMsDefault, retriesDefault] = [30_000, 3];

/** A health check as its node runs it, which may be the image's. Zero stands for a default. */
export interface PendingCheck {
  /** Masked, like the output. Both are empty if they are unknown. */
  readonly command: string;
  readonly output: string;
  readonly startedAtMs: number;
  readonly startPeriodMs: number;
  readonly intervalMs: number;
  readonly retries: number;
}

/** Without `observed`, it relies on the spec, whose command it cannot mask, unless the task may wait for something else. */
export function explainHealthCheck(
  task: Task,
  observed: PendingCheck | undefined,
  nowMs: number,
): Reason | undefined {
  if (isInOvertime(task.status))
    return {
      why: `it ${describeOvertime(task, nowMs)}`,
      ...advise(
        { kind: "task-logs", name: task.id },
        (it) =>
          `run ${it} to see whether it is still starting or is broken; it gets traffic once its check passes`,
      ),
    };
  const check = observed ?? (isPod(task.spec) || readProof(task) ? undefined : readCheck(task));
  if (check === undefined || task.status.state !== "STARTING" || task.status.err !== "")
    return undefined;
  const { command, intervalMs, output, retries, startedAtMs, startPeriodMs } = check;
  const limitMs = startPeriodMs + (retries || retriesDefault) * (intervalMs || intervalMsDefault);
  const left = formatSpan(Math.max(0, startedAtMs + limitMs - nowMs));
  const end = left ? `it has about ${left} left to pass` : "it has no time left to pass";
  const last = output && `, whose last output was: ${output}`;
  return {
    why: `it is waiting for its health check${command && ` (${command})`}${last}; ${end}`,
    ...advise({ kind: "task-logs", name: task.id }, (it) => `wait, or run ${it} to see the logs`),
  };
}

/** The error comes last, because everything after a check's output is removed for those who may not see that. */
export function describeOvertime({ annotations, status }: Task, nowMs: number): string {
  const leftMs = toMs(status.timestamp) + overtimeMsMax(annotations.labels) - nowMs;
  const left = Number.isFinite(leftMs) ? formatSpan(Math.max(0, leftMs)) : "";
  return `has never passed its health check, and goes on starting${left && ` for up to ${left}`}: ${status.err}`;
}

function readCheck({ annotations, spec, status }: Task): PendingCheck | undefined {
  const check = spec.container?.healthcheck;
  if (!check?.test[0]?.startsWith("CMD")) return undefined;
  const toSpan = (duration: Duration | undefined): number =>
    duration ? fromDuration(duration) : 0;
  return {
    command: "",
    output: "",
    startedAtMs: toMs(status.timestamp),
    startPeriodMs:
      toSpan(check.startPeriod) ||
      Number(readLabel(annotations.labels, taskMarkers.startPeriod)) ||
      0,
    intervalMs: toSpan(check.interval),
    retries: check.retries,
  };
}
