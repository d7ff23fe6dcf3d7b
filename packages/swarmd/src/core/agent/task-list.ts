import type { AssignmentsMessage, TasksMessage } from "@swarmkit/proto/types";

/**
 * Converts a Tasks message to a complete assignment set. Managers that predate the Assignments RPC always send the full
 * task list.
 */
export function toCompleteSet({ tasks }: TasksMessage): AssignmentsMessage {
  const changes = tasks.map((task) => ({ assignment: { task }, action: "UPDATE" as const }));
  return { type: "COMPLETE", appliesTo: "", resultsIn: "", changes };
}
