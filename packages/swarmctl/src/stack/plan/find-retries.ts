// Finds services whose last deployment did not finish, and decides how to continue safely.

import type { Service, Task } from "@swarmkit/proto/types";
import { isCurrent, isJob, isUpdatePaused, isWanted } from "@swarmkit/spec";
import { monitorMs } from "@swarmkit/spec/deployments";
import { isAvailable } from "@swarmkit/spec/health";
import { findHoldReason } from "@swarmkit/spec/releases";
import { toMs } from "../../format/time.ts";
import { countInstances } from "../../operations/rollout/count-instances.ts";
import { ServiceView } from "../../operations/rollout/service-view.ts";
import type { Present } from "../present.ts";

/** `resume` continues a paused update, `rerun` replaces permanently failed tasks, and `await` lets a job finish. */
export type Retry = "resume" | "rerun" | "await";

/** Returns the action for each service ID. */
export function findRetries(
  { services, tasks }: Present,
  nowMs: number,
): ReadonlyMap<string, Retry> {
  const retries = new Map<string, Retry>();
  const tasksByService = Map.groupBy(tasks, ({ serviceId }) => serviceId);
  for (const service of services) {
    const own = tasksByService.get(service.id) ?? [];
    const hold = findHoldReason(service);
    // A new attempt passes through the hook and the canaries again. Any other hold is not a failure.
    if (hold === "hook-failed" || hold === "canary-failed") retries.set(service.id, "rerun");
    else if (hold !== undefined) continue;
    else if (hasFailedForGood(service, own)) retries.set(service.id, "rerun");
    else if (isJob(service.spec) && own.some(isCurrent)) retries.set(service.id, "await");
    else if (isUpdatePaused(service) && isAtFullStrength(service, own, nowMs)) {
      retries.set(service.id, "resume");
    }
  }
  return retries;
}

/** No task is running or pending, so new tasks cannot disrupt anything. */
function hasFailedForGood(service: Service, tasks: readonly Task[]): boolean {
  if (tasks.some(isCurrent)) return false;
  const upToDateIds = new Set(tasks.map(({ id }) => id));
  const view = new ServiceView({ service, tasks, upToDateIds });
  return countInstances(view, service).failed.length > 0;
}

/** Resuming while the updated task still crashes would take down one more replica with every attempt. */
function isAtFullStrength(service: Service, tasks: readonly Task[], nowMs: number): boolean {
  const wanted = tasks.filter(isWanted);
  const isStable = ({ status }: Task): boolean =>
    isAvailable(status) && nowMs - toMs(status.timestamp) >= monitorMs(service);
  return wanted.length >= (service.spec.replicated?.replicas ?? 0) && wanted.every(isStable);
}
