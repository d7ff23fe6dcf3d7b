import type { TaskStatus } from "@swarmkit/proto/types";
import { isEqual } from "../lib/equal.ts";

/** True when the store has this very report of an agent, by whomever and whenever it was written. */
export function isStored(reported: TaskStatus, stored: TaskStatus): boolean {
  const { appliedBy, appliedAt } = stored;
  return isEqual({ ...reported, appliedBy, appliedAt }, stored);
}
