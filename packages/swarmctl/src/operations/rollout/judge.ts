// Decides whether a service has converged.

import type { Service, Task } from "@swarmkit/proto/types";
import { isTerminal, isWanted } from "@swarmkit/spec";
import { withBudgetWait } from "@swarmkit/spec/budget-wait";
import { monitorMs } from "@swarmkit/spec/deployments";
import { isUnrouted } from "@swarmkit/spec/health";
import { readPolicy } from "@swarmkit/spec/policies";
import { describeEnd } from "@swarmkit/spec/problems";
import {
  awaitsHook,
  findHoldReason,
  type HoldReason,
  promoteAfterPolicy,
} from "@swarmkit/spec/releases";
import { wireTexts } from "@swarmkit/spec/text";
import type { Instances } from "./count-instances.ts";
import type { ServiceView } from "./service-view.ts";

export type Verdict =
  /** `checkAtMs` is when the service may be done without any further event. */
  | { readonly kind: "under-way"; readonly checkAtMs?: number }
  /** Also when the canaries are running and only the user can promote them, or only the stack's deployment can go on. */
  | { readonly kind: "done" }
  | { readonly kind: "removed" }
  /** The update goes on by itself, but only when a replica returns that is unlikely to. */
  | (Cause & { readonly kind: "waiting"; readonly remedy: string })
  | { readonly kind: "stop-refused" | "database-unmounted"; readonly task: Task }
  | (Cause & { readonly kind: "paused"; readonly hold?: HoldReason })
  | (Cause & {
      readonly kind: "rolled-back" | "failed" | "crash-loop" | "stranded" | "unhealthy";
      /** Replaces the usual one for a stranded task. */
      readonly remedy?: string;
    });

export interface Cause {
  readonly why: string;
  /** The task that has failed. */
  readonly task?: Task | undefined;
}

export interface Situation {
  readonly view: ServiceView;
  /** Undefined when the service was removed. */
  readonly instances: Instances | undefined;
  readonly nowMs: number;
  /** When the wait started. */
  readonly beganMs: number;
  /** When a task was last seen to start running. Undefined if none was. */
  readonly lastStartMs: number | undefined;
  /** The reason for an automatic rollback. Undefined for a requested rollback. */
  readonly rolledBackWhy: Cause | undefined;
  /** The user has only scaled the service, which does not wait for a hook. */
  readonly isScaling?: boolean | undefined;
}

export function judge(situation: Situation): Verdict {
  const { view, instances, rolledBackWhy } = situation;
  const { service } = view;
  if (service === undefined || instances === undefined) return { kind: "removed" };
  if (view.isOutdated) return { kind: "under-way" };
  const { state, message = "" } = service.updateStatus ?? {};
  const hold = findHoldReason(service);
  if ((awaitsHook(service) || hold === "staged") && situation.isScaling === true)
    return { kind: hasAllTasks(view, service) ? "done" : "under-way" };
  if (hold === "hook") return { kind: "under-way" };
  if (hold === "staged") return { kind: "done" };
  if (hold === "promotion") return judgeCanaries(situation, service);
  if (state === "PAUSED" || state === "ROLLBACK_PAUSED") {
    return {
      kind: "paused",
      ...explain(view, message),
      ...(hold && { hold }),
    };
  }
  if (state === "UPDATING" || state === "ROLLBACK_STARTED") return { kind: "under-way" };
  if (state === "ROLLBACK_COMPLETED" && rolledBackWhy !== undefined) {
    return { kind: "rolled-back", ...rolledBackWhy };
  }
  if (!isSettled(instances)) return { kind: "under-way" };
  const [failed] = instances.failed;
  if (failed !== undefined)
    return { kind: "failed", why: explainFailures(instances.failed, failed), task: failed };
  // A global service has no tasks until the orchestrator processes it, or if no node is eligible.
  const isEmpty = instances.wanted === undefined && instances.ready === 0;
  // The manager monitors the tasks of an update, but not those of a new service.
  if (!isEmpty && (state !== undefined || service.jobStatus !== undefined)) return { kind: "done" };
  const sinceMs = isEmpty ? situation.beganMs : (situation.lastStartMs ?? -Infinity);
  const checkAtMs = sinceMs + monitorMs(service);
  return situation.nowMs >= checkAtMs ? { kind: "done" } : { kind: "under-way", checkAtMs };
}

function judgeCanaries({ view, isScaling }: Situation, service: Service): Verdict {
  if (!hasAllTasks(view, service)) return { kind: "under-way" };
  if (!Number.isFinite(readPolicy(promoteAfterPolicy, service.spec))) return { kind: "done" };
  const isCanary = (task: Task): boolean => task.desiredState !== "REMOVE" && view.isUpToDate(task);
  if (service.spec.replicated === undefined || view.tasks.some(isCanary))
    return { kind: "under-way" };
  // Without a canary, the timer never starts.
  if (isScaling === true) return { kind: "done" };
  const why = "scaling down has removed its canaries, which return if you scale it up again";
  return { kind: "paused", why };
}

export function hasHookFailed(verdict: Verdict): boolean {
  return verdict.kind === "paused" && verdict.hold === "hook-failed";
}

/** Whether the held service has all its tasks, of either version. */
function hasAllTasks(view: ServiceView, { spec }: Service): boolean {
  const { tasks } = view;
  // The hold keeps the update from doing anything for an old replica that has no node.
  const isLeftWaiting = (task: Task): boolean =>
    task.status.state === "PENDING" && task.status.err !== "" && !view.isUpToDate(task);
  const isRunning = (task: Task): boolean =>
    task.status.state === "RUNNING" &&
    !(isUnrouted(task) && view.isUpToDate(task)) &&
    view.findDownNode(task) === undefined;
  const slots = new Set(
    tasks.filter(({ desiredState }) => desiredState !== "REMOVE").map(({ slot }) => slot),
  );
  return (
    slots.size >= (spec.replicated?.replicas ?? 0) &&
    tasks.filter(isWanted).every((task) => isRunning(task) || isLeftWaiting(task))
  );
}

/** Returns the cause in the manager's message about a failed update, with the error of the task that it blames. */
export function explain(view: ServiceView, status: string): Cause {
  const message = withBudgetWait(status, undefined);
  const task = view.findTask(wireTexts.parseFailedTask(message) ?? "");
  const [id, reason] = wireTexts.parseUpdateFailure(message) ?? [];
  const err = task?.status.err ?? "";
  if (id === undefined) {
    const cause = message
      .replace(/^update paused (?:because )?/, "")
      .replace(/^by the user/, "a user has paused it");
    return { why: err === "" || cause.includes(err) ? cause : `${cause} (${err})`, task };
  }
  const end = reason
    ? `: ${reason}`
    : task && isTerminal(task.status.state)
      ? describeEnd(task)
      : " or exited early";
  const quoted = reason && err !== "" && !reason.includes(err) ? ` (${err})` : "";
  return { why: `task ${id} failed${end}${quoted}`, task };
}

function isSettled({ ready, wanted, pending, failed }: Instances): boolean {
  if (pending.length > 0) return false;
  return wanted === undefined || ready + failed.length === wanted;
}

function explainFailures({ length }: readonly Task[], { status }: Task): string {
  const what = length === 1 ? "1 task has" : `${length} tasks have`;
  const why = status.err === "" ? status.message : status.err;
  return `${what} failed and will not be restarted (${why})`;
}
