import type { TaskStatus } from "@swarmkit/proto/types";
import { isEqual } from "../lib/equal.ts";

/** Whether the stored status equals the agent's report, ignoring which manager applied it and when. */
export function isStored(reported: TaskStatus, stored: TaskStatus): boolean {
  if (reported.state !== stored.state) return false;
  const { appliedBy, appliedAt } = stored;
  return isEqual({ ...reported, appliedBy, appliedAt }, stored);
}
