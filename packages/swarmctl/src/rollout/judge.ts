// Whether a service has become what was asked for.
import { isDeepStrictEqual } from "node:util";
import type { Service, Task } from "@swarmkit/proto/types";
import { defaultUpdateMonitorMs, fromDuration } from "@swarmkit/spec";
import type { Instances } from "./count-instances.ts";
import type { ServiceView } from "./service-view.ts";

export type Verdict =
  /** `checkAtMs` is when it may be done without any further change. */
  | { readonly kind: "under-way"; readonly checkAtMs?: number }
  | { readonly kind: "done" }
  | { readonly kind: "removed" }
  | { readonly kind: "paused"; readonly why: string; readonly wayBack: WayBack }
  | { readonly kind: "rolled-back" | "failed" | "crash-loop"; readonly why: string };

/** Where a rollback would lead. */
export type WayBack =
  | { readonly kind: "none" }
  /** To what the service asks for already: its last rollback has failed. */
  | { readonly kind: "once-more" }
  /** `image` is undefined for what is no container. */
  | { readonly kind: "to-before"; readonly image: string | undefined };

export interface Situation {
  readonly view: ServiceView;
  /** Undefined when the service was removed. */
  readonly instances: Instances | undefined;
  readonly nowMs: number;
  /** When the waiting began. */
  readonly beganMs: number;
  /** When a task last began to run, as far as that was seen; undefined when none did. */
  readonly lastStartMs: number | undefined;
  /** Why the update was rolled back, if it was; a rollback that was asked for has none. */
  readonly rolledBackWhy: string | undefined;
}

export function judge(situation: Situation): Verdict {
  const { view, instances, rolledBackWhy } = situation;
  const { service } = view;
  if (service === undefined || instances === undefined) return { kind: "removed" };
  if (view.isOutdated) return { kind: "under-way" };
  const { state, message = "" } = service.updateStatus ?? {};
  if (state === "PAUSED" || state === "ROLLBACK_PAUSED") {
    return { kind: "paused", why: explain(view, message), wayBack: findWayBack(service) };
  }
  if (state === "UPDATING" || state === "ROLLBACK_STARTED") return { kind: "under-way" };
  if (state === "ROLLBACK_COMPLETED" && rolledBackWhy !== undefined) {
    return { kind: "rolled-back", why: rolledBackWhy };
  }
  if (!isSettled(instances)) return { kind: "under-way" };
  const [failed] = instances.failed;
  if (failed !== undefined)
    return { kind: "failed", why: explainFailures(instances.failed, failed) };
  // One that runs on all nodes has no tasks yet when the manager has not got to it, or when no node is fit.
  const isEmpty = instances.wanted === undefined && instances.ready === 0;
  // The manager has watched the tasks of an update; those of a new service nobody has yet.
  if (!isEmpty && (state !== undefined || service.jobStatus !== undefined)) return { kind: "done" };
  const sinceMs = isEmpty ? situation.beganMs : (situation.lastStartMs ?? -Infinity);
  const checkAtMs = sinceMs + monitorMs(service);
  return situation.nowMs >= checkAtMs ? { kind: "done" } : { kind: "under-way", checkAtMs };
}

function findWayBack({ spec, previousSpec, updateStatus }: Service): WayBack {
  // A rollback that the manager began leaves nothing to go back to.
  if (previousSpec === undefined && updateStatus?.state === "ROLLBACK_PAUSED") {
    return { kind: "none" };
  }
  const isSame = previousSpec !== undefined && isDeepStrictEqual(previousSpec.task, spec.task);
  if (isSame) return { kind: "once-more" };
  return { kind: "to-before", image: previousSpec?.task.container?.image };
}

/** What the manager says of an update that failed, with what the task said that is to blame. */
export function explain(view: ServiceView, message: string): string {
  const id = /\btask (\w+)/.exec(message)?.[1];
  const why = id === undefined ? "" : (view.findTask(id)?.status.err ?? "");
  return why === "" || message.includes(why) ? message : `${message} (${why})`;
}

function isSettled({ ready, wanted, pending, failed }: Instances): boolean {
  if (pending.length > 0) return false;
  return wanted === undefined || ready + failed.length === wanted;
}

function explainFailures({ length }: readonly Task[], { status }: Task): string {
  const what = length === 1 ? "1 task has" : `${length} tasks have`;
  const why = status.err === "" ? status.message : status.err;
  return `${what} failed and will not be started again (${why})`;
}

export function monitorMs({ spec }: Service): number {
  const monitor = spec.update?.monitor;
  return monitor === undefined ? defaultUpdateMonitorMs : fromDuration(monitor);
}
