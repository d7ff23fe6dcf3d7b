import { compareTaskStates, isTerminal } from "@swarmkit/spec";
import type { StoreEvent } from "./types.ts";

/**
 * Whether the event only advances the status of an assigned, non-terminal task. Most commits consist of such events,
 * which the allocator and the scheduler can ignore.
 */
export function isMereProgress(event: StoreEvent): boolean {
  if (event.table !== "task" || event.kind !== "update") return false;
  const { object, old } = event;
  return (
    compareTaskStates(old.status.state, "PENDING") > 0 &&
    !isTerminal(object.status.state) &&
    old.nodeId === object.nodeId &&
    old.desiredState === object.desiredState &&
    // Fields that a write does not change keep their identity, so reference comparison is enough.
    old.spec === object.spec &&
    old.networks === object.networks &&
    old.endpoint === object.endpoint
  );
}
