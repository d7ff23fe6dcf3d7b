// Checks whether a swarm has converged as far as it can.
import type { Service, Task } from "../../../packages/proto/gen/types.ts";
import type { ControlCaller } from "../../../scripts/lib/swarm/control-caller.ts";
import { compareSettings } from "./container-differences.ts";

/** Whether every service in a single-node swarm has all its tasks, each running, complete or unschedulable. */
export async function isSettled(caller: ControlCaller): Promise<boolean> {
  const { services } = await caller.must("ListServices", {});
  const { tasks } = await caller.must("ListTasks", {});
  return services.every((service) => {
    const own = tasks.filter((task) => task.serviceId === service.id && isWanted(task));
    return own.length === countWanted(service) && own.every((task) => isDone(task, service));
  });
}

/** Whether a task is current, that is, not replaced or shut down. */
export function isWanted({ desiredState }: Task): boolean {
  return desiredState === "RUNNING" || desiredState === "COMPLETE";
}

function countWanted({ spec }: Service): number {
  return spec.replicated?.replicas ?? spec.replicatedJob?.totalCompletions ?? 1;
}

function isDone({ status, spec }: Task, service: Service): boolean {
  const isWaiting = status.state === "PENDING" && status.err !== "";
  if (!isWaiting && status.state !== "RUNNING" && status.state !== "COMPLETE") return false;
  // A placement change does not cause a task to be replaced.
  const { placement: _, ...wanted } = service.spec.task;
  const { placement: __, ...actual } = spec;
  return compareSettings("", wanted, actual).length === 0;
}
