// Explains the waits and stops that --stop-after causes, and finds the tasks that it does not cover.

import type { Node, Service, Task } from "@swarmkit/proto/types";
import { isFenced } from "../fencing.ts";
import { isWanted } from "../index.ts";
import { stopAfterPolicy } from "../policies/container-policies.ts";
import { isPolicySet } from "../policies/policy.ts";
import type { SwarmState } from "../swarm-state.ts";
import { isOnNode } from "../task-assignment.ts";
import { advise } from "../text/action.ts";
import { nodeName, serviceName } from "../text/names.ts";
import { type Verdicts, warning } from "./problem.ts";
import type { Reason } from "./reason.ts";
import type { SwarmFacts } from "./swarm-facts.ts";

export const expiredLeaseReason: Reason = {
  why: "its node could not renew its lease with a leader within --stop-after, so the task was stopped",
  remedy:
    "it is replaced automatically; if this recurs, check the node and the managers with 'swarmctl node ls', or raise --stop-after",
};

export function explainLeaseWait(task: Task, siblings: readonly Task[]): Reason | undefined {
  const holder = siblings.find((other) => !isWanted(other) && isFenced(other) && isOnNode(other));
  const remedy =
    "wait: a lease that is not renewed expires shortly after --stop-after plus the stop grace period; after a restore or a quorum recovery, it takes up to 11 minutes unless every node is READY, so power off and remove those that are gone";
  if (holder !== undefined)
    return { why: `task ${holder.id} may still be running under this replica's lease`, remedy };
  // A lease outlives its task and its node, so the tasks do not always show the holder.
  const isOrphan = (other: Task): boolean => isFenced(other) && other.status.state === "ORPHANED";
  const isDelayed = task.desiredState === "READY" && task.status.state === "READY";
  if (isDelayed && (isFenced(task) || siblings.some(isOrphan))) {
    const why = "it is waiting for an earlier task's lease (--stop-after), or the restart delay";
    return { why, remedy };
  }
  if (!isFenced(task) || task.status.state !== "STARTING" || task.status.err !== "")
    return undefined;
  const why = "it is starting, or is waiting for the lease of an earlier task (--stop-after)";
  return { why, remedy };
}

export function detectUnfenced(service: Service, { state }: SwarmFacts): Verdicts<"task-unfenced"> {
  if (!isPolicySet(stopAfterPolicy, service.spec) || !service.spec.replicated) return [];
  const name = serviceName(service);
  const [first] = findUnfenced(state, service);
  if (first === undefined) return [];
  const lost = explainLostUnfenced(state, service);
  const reason = lost ?? {
    why: `task ${first.task.id} started without --stop-after`,
    ...advise(
      { kind: "explain", name },
      (it) => `let the update replace it; ${it} shows what the update is waiting for`,
    ),
  };
  const title = `Service ${name} is not fenced yet`;
  return [{ ...warning("task-unfenced", "service", name, title, reason), isQuiet: !lost }];
}

export function explainLostUnfenced(state: SwarmState, service: Service): Reason | undefined {
  const lost = findUnfenced(state, service).find(({ node }) => node.status.state === "DOWN");
  if (lost === undefined) return undefined;
  return {
    why: `task ${lost.task.id} started without --stop-after, and may still be running on ${nodeName(lost.node)}, which is down`,
    remedy: "reconnect that node, or power it off and remove it from the swarm",
  };
}

function findUnfenced(state: SwarmState, { id }: Service): readonly { task: Task; node: Node }[] {
  return state.find("task", { by: "service", serviceId: id }).flatMap((task) => {
    const node = isOnNode(task) && !isFenced(task) && state.get("node", task.nodeId);
    return node ? { task, node } : [];
  });
}
