// Whether a swarm has done all that it was told, as far as it can.
import type { Service, Task } from "../../../packages/proto/gen/types.ts";
import type { ControlCaller } from "../../../scripts/lib/swarm/control-caller.ts";
import { compareSettings } from "./container-differences.ts";

/** For a swarm of one node: every service has its tasks, and each runs, is complete, or waits for what is not there. */
export async function isSettled(caller: ControlCaller): Promise<boolean> {
  const { services } = await caller.must("ListServices", {});
  const { tasks } = await caller.must("ListTasks", {});
  return services.every((service) => {
    const own = tasks.filter((task) => task.serviceId === service.id && isWanted(task));
    return own.length === countWanted(service) && own.every((task) => isDone(task, service));
  });
}

/** Not one that was replaced. */
export function isWanted({ desiredState }: Task): boolean {
  return desiredState === "RUNNING" || desiredState === "COMPLETE";
}

function countWanted({ spec }: Service): number {
  return spec.replicated?.replicas ?? spec.replicatedJob?.totalCompletions ?? 1;
}

function isDone({ status, spec }: Task, service: Service): boolean {
  const isWaiting = status.state === "PENDING" && status.err !== "";
  if (!isWaiting && status.state !== "RUNNING" && status.state !== "COMPLETE") return false;
  // Where a task may run does not change the task.
  const { placement: _, ...wanted } = service.spec.task;
  const { placement: __, ...actual } = spec;
  return compareSettings("", wanted, actual).length === 0;
}
