// What a node says about a planned stop of its swarmd, and about the tasks that did not outlive it.
import type { Node, NodeDescription } from "@swarmkit/proto/types";
import { readLabel, reportedLabels } from "../labels.ts";

/** After a `restart`, swarmd is back soon and its tasks have kept running. A `shutdown` promises neither. */
export type StopReason = "restart" | "shutdown";

/** The status message of an UNKNOWN node whose restart has outlasted its heartbeat deadline. */
export const slowRestartMessage = "swarmd is restarting; its tasks are kept for now";

/** Returns undefined for a reason that this release does not know. */
export function parseStopReason(text: string | undefined): StopReason | undefined {
  return text === "restart" || text === "shutdown" ? text : undefined;
}

/** The announcement lasts until the next swarmd registers. */
export function stopReasonOf(node: Node | undefined): StopReason | undefined {
  return parseStopReason(readLabel(node?.description?.engine?.labels, reportedLabels.stopping));
}

/** Returns the tasks that have ended while swarmd was not running. Their stored status may still be RUNNING. */
export function endedTaskIdsOf(node: Node): readonly string[] {
  return readLabel(node.description?.engine?.labels, reportedLabels.endedTasks)?.split(",") ?? [];
}

export function withStopReport(
  description: NodeDescription,
  reason: StopReason | undefined,
  endedTaskIds: readonly string[] = [],
): NodeDescription {
  const { engine } = description;
  if (engine === undefined) return description;
  const labels = {
    ...engine.labels,
    ...(reason && { [reportedLabels.stopping]: reason }),
    ...(endedTaskIds.length > 0 && { [reportedLabels.endedTasks]: endedTaskIds.join() }),
  };
  return { ...description, engine: { ...engine, labels } };
}
