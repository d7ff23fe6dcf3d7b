// Handles the hooks for which the scheduler has found no node yet.
import type { Service } from "@swarmkit/proto/types";
import { describeHookWait, findHoldReason } from "@swarmkit/spec/releases";
import type { Millis } from "../../lib/time.ts";
import { findHold } from "../../records/holds.ts";
import { listRuns } from "../../records/runs.ts";
import type { Batch } from "../../store/types.ts";
import { updateService } from "../writes.ts";
import { findObstacle } from "./judge-run.ts";
import { finishRun } from "./tend-runs.ts";

/** Such a hook would block the version that fixes its placement, and might later migrate for a version that is gone. */
export function cancelAbandonedHooks(store: Batch, service: Service, now: Millis): void {
  const hookId = findHold(store, service)?.hookId;
  for (const run of listRuns(store, service.id)) {
    if (run.trigger !== "hook" || run.result !== "running" || run.serviceId === hookId) continue;
    const tasks = store.find("task", { by: "service", serviceId: run.serviceId });
    if (tasks.some(({ nodeId }) => nodeId !== "")) continue;
    const error = "its version was replaced before it started";
    finishRun(store, run, { result: "replaced", error }, now);
  }
}

/** Copies the scheduler's reason to the service's update status. */
export function reportHookObstacle(store: Batch, serviceId: string): void {
  const service = store.get("service", serviceId);
  if (service?.updateStatus === undefined || findHoldReason(service) !== "hook") return;
  const hookId = findHold(store, service)?.hookId ?? "";
  const message = describeHookWait(hookId === "" ? undefined : findObstacle(store, hookId));
  if (message === service.updateStatus.message) return;
  const updateStatus = { ...service.updateStatus, message };
  store.update((transaction) => updateService(transaction, service, { updateStatus }));
}
