import { fromTimestamp, type Millis } from "../../../core/lib/time.ts";
import type { Commit } from "../../../core/store/types.ts";

/** Returns the time since creation of each task that this commit marks as running. */
export function schedulingDelays({ events }: Commit): readonly Millis[] {
  return events.flatMap((event) => {
    if (event.table !== "task" || event.kind !== "update") return [];
    const { status, meta } = event.object;
    const hasBegun = status.state === "RUNNING" && event.old.status.state !== "RUNNING";
    if (!hasBegun || status.appliedAt === undefined || meta.createdAt === undefined) return [];
    // Both timestamps come from the leader's clock, so clock skew on the node does not matter.
    return [fromTimestamp(status.appliedAt) - fromTimestamp(meta.createdAt)];
  });
}
