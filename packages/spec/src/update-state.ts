import type { Service } from "@swarmkit/proto/types";

/** Whether an update or rollback is paused. No task is updated until the user decides how to proceed. */
export function isUpdatePaused(service: Service): boolean {
  const state = service.updateStatus?.state;
  return state === "PAUSED" || state === "ROLLBACK_PAUSED";
}

/** Whether the service reports an update or rollback in progress. */
export function isUpdateUnderWay(service: Service): boolean {
  const state = service.updateStatus?.state;
  return state === "UPDATING" || state === "ROLLBACK_STARTED";
}
