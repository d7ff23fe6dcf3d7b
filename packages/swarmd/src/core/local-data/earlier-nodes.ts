import type { Task } from "@swarmkit/proto/types";
import { isWanted, mayBeRunning } from "@swarmkit/spec";
import { findLabels, findReleaseBar } from "@swarmkit/spec/data-model";
import { isNodeLost } from "@swarmkit/spec/fitness";
import { isGatewayTask } from "@swarmkit/spec/gateway";
import { adviseOnEarlierRelease, nameReason } from "@swarmkit/spec/placement";
import { type Refusal, refuse } from "../lib/outcome.ts";
import { hostOf } from "../model/engine-support.ts";
import type { ReadView } from "../store/types.ts";

/** Refuses a request that restarts these tasks, if the release of a task's node could not start it again. */
export function checkRestart(view: ReadView, tasks: readonly Task[]): Refusal | undefined {
  for (const task of tasks.filter((it) => isWanted(it) && mayBeRunning(it))) {
    const node = view.get("node", task.nodeId);
    if (!node || isNodeLost(node) || !task.spec.container) continue;
    if (task.jobIteration !== undefined || isGatewayTask(task)) continue;
    if (!findReleaseBar(view, findLabels(view, task))?.(node)) continue;
    const [{ name }, host] = [task.serviceAnnotations, hostOf(node)];
    return refuse(
      "failed-precondition",
      `${name} would stay stopped on ${host}, whose ${nameReason("earlier-release")}; first ${adviseOnEarlierRelease(`swarmctl service update ${name}`, host)}`,
    );
  }
  return undefined;
}
