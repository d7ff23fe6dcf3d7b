import type { Node, Task } from "@swarmkit/proto/types";
import { isPod } from "@swarmkit/spec/pods";
import { hasFeature } from "@swarmkit/spec/policies";

/**
 * Whether a pod's node has been downgraded to a release that would start or stop only the main container. Such a task
 * is not sent to the node, which then removes all of its containers as orphans.
 */
export function isUnsupportedPod(task: Task, node: Node | undefined): boolean {
  return isPod(task.spec) && node?.description?.engine !== undefined && !hasFeature(node, "pods");
}
