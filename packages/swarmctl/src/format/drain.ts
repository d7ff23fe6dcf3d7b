// Explains what a drain does to each task, and what it is waiting for.
import type { Node, Service, Task } from "@swarmkit/proto/types";
import { isGlobal, isJob, isTerminal, isUpdateUnderWay, isWanted } from "@swarmkit/spec";
import { isAvailable, isUnhealthy } from "@swarmkit/spec/health";
import { isStateful, readOnlyVolumesOf } from "@swarmkit/spec/local-data";
import { moveVolumesPolicy, readPolicy } from "@swarmkit/spec/policies";
import { adviseRefusedStop, describeRefusedStop, placeName } from "@swarmkit/spec/problems";
import { nodeName } from "./names.ts";

/** Whether a drain still has to wait for the task. */
export function isOccupying({ serviceId, status }: Task): boolean {
  return serviceId !== "" && !isTerminal(status.state);
}

/** `tasks` are all tasks of the service. `staysBehind` is for a cluster member whose volumes no host can take. */
export function describeWait(
  task: Task,
  { service, tasks, node }: { service: Service | undefined; tasks: readonly Task[]; node: Node },
  staysBehind = false,
): string {
  const name = `${placeName(task, service !== undefined && isGlobal(service.spec))} on ${nodeName(node)}`;
  const refusal = describeRefusedStop(task);
  if (refusal !== undefined) return `${name} ${refusal}; ${adviseRefusedStop(task)}`;
  if (service === undefined || !isWanted(task)) return `${name} is stopping`;
  if (isJob(service.spec)) return `${name} is a job, and may finish before the deadline`;
  if (isGlobal(service.spec)) return `${name} is global, and stops last`;
  const starting = tasks.filter((other) => isWanted(other) && !isAvailable(other.status));
  const own = starting.find(({ slot, id }) => slot === task.slot && id !== task.id);
  if (own !== undefined) return `${name} waits for its replacement, which ${describeState(own)}`;
  if (isUpdateUnderWay(service)) return `${name} waits for the service's update`;
  const hasVolumes = isStateful(service.spec) || readOnlyVolumesOf(task.spec).length > 0;
  if (hasVolumes && !staysBehind && readPolicy(moveVolumesPolicy, node.spec)) {
    return `${name} waits for its volumes to be moved`;
  }
  const [blocker] = starting;
  const cause = blocker && `${placeName(blocker, false)} ${describeState(blocker)}`;
  return `${name} waits because of --max-unavailable: ${cause ?? "a replacement has only just started"}`;
}

function describeState({ status }: Task): string {
  if (isUnhealthy(status)) return "is unhealthy";
  return status.err === "" ? "is starting" : `cannot start: ${status.err}`;
}
