// Explains what a drain does to each task, and what it is waiting for.
import type { Node, Service, Task } from "@swarmkit/proto/types";
import { isGlobal, isJob, isTerminal, isUpdateUnderWay, isWanted } from "@swarmkit/spec";
import { downReasons } from "@swarmkit/spec/budget-wait";
import { isAvailable, isUnhealthy } from "@swarmkit/spec/health";
import { isStateful, readOnlyVolumesOf } from "@swarmkit/spec/local-data";
import { moveVolumesPolicy, readPolicy } from "@swarmkit/spec/policies";
import { adviseRefusedStop, describeRefusedStop, placeName } from "@swarmkit/spec/problems";
import { nodeName } from "./names.ts";

/** Whether a drain still has to wait for the task. */
export function isOccupying({ serviceId, status }: Task): boolean {
  return serviceId !== "" && !isTerminal(status.state);
}

interface WaitFacts {
  readonly service: Service | undefined;
  /** All tasks that share the service's availability budget. */
  readonly tasks: readonly Task[];
  readonly node: Node;
  readonly downNodes?: readonly Node[];
  /** Set for a cluster member whose volumes no host can take. */
  readonly staysBehind?: boolean;
}

export function describeWait(
  task: Task,
  { service, tasks, node, downNodes = [], staysBehind = false }: WaitFacts,
): string {
  const name = `${placeName(task, service !== undefined && isGlobal(service.spec))} on ${nodeName(node)}`;
  const refusal = describeRefusedStop(task);
  if (refusal !== undefined) return `${name} ${refusal}; ${adviseRefusedStop(task)}`;
  if (service === undefined || !isWanted(task)) return `${name} is stopping`;
  if (isJob(service.spec)) return `${name} is a job, and may finish before the deadline`;
  if (isGlobal(service.spec)) return `${name} is global, and stops last`;
  const starting = tasks.filter((other) => isWanted(other) && !isAvailable(other.status));
  const own = starting.find(
    ({ id, serviceId, slot }) =>
      serviceId === task.serviceId && slot === task.slot && id !== task.id,
  );
  if (own !== undefined) return `${name} waits for its replacement, which ${describeState(own)}`;
  if (isUpdateUnderWay(service)) return `${name} waits for the service's update`;
  const hasVolumes = isStateful(service.spec) || readOnlyVolumesOf(task.spec).length > 0;
  if (hasVolumes && !staysBehind && readPolicy(moveVolumesPolicy, node.spec)) {
    return `${name} waits for its volumes to be moved`;
  }
  const findDown = (it: Task): Node | undefined => downNodes.find(({ id }) => id === it.nodeId);
  const blocker = tasks.find((it) => isWanted(it) && findDown(it)) ?? starting[0];
  const down = blocker && findDown(blocker);
  const state =
    blocker && (down ? downReasons.lostNode.format(nodeName(down)) : describeState(blocker));
  const cause = blocker && `${placeName(blocker, false)} ${state}`;
  return `${name} waits because of --max-unavailable: ${cause ?? "a replacement has only just started"}`;
}

function describeState({ status }: Task): string {
  if (isUnhealthy(status)) return "is unhealthy";
  return status.err === "" ? "is starting" : `cannot start: ${status.err}`;
}
