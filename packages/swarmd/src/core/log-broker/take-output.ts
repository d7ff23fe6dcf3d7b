import type { LogMessage } from "@swarmkit/proto/types";
import { type Outcome, succeed } from "../lib/outcome.ts";
import type { ReadView } from "../store/types.ts";
import { findMissingOutput } from "./missing-output.ts";
import { foreignNode, foreignTask } from "./refusals.ts";
import type { Share } from "./subscription.ts";

/**
 * Validates a node's messages and returns those to forward to the subscriber. A node may publish only under its own
 * node ID and only for its own tasks. SwarmKit checks just the node ID, which lets any node write to any service's
 * logs.
 */
export function takeOutput(
  share: Share,
  messages: readonly LogMessage[],
  view: ReadView,
): Outcome<readonly LogMessage[]> {
  const { subscription, nodeId } = share;
  const taken: LogMessage[] = [];
  for (const message of messages) {
    const { context } = message;
    if (context.nodeId !== nodeId) return foreignNode(nodeId, context.nodeId);
    const stored = share.findTask(context.taskId) ? undefined : view.get("task", context.taskId);
    if (stored !== undefined && (stored.nodeId !== nodeId || !share.matches(stored))) {
      return foreignTask(context.taskId);
    }
    const task = stored === undefined ? share.findTask(context.taskId) : share.addTask(stored);
    // The task was just removed, so its owner can no longer be verified.
    if (task === undefined) continue;
    const missing = findMissingOutput(message);
    // A subscriber that follows logs never gets the final warning, so the error is forwarded immediately.
    if (missing !== undefined && !share.isFollowed) {
      subscription.missTask(task.name, missing);
      continue;
    }
    const piece = share.take(task, message);
    if (piece !== undefined) taken.push(piece);
  }
  return succeed(taken);
}
