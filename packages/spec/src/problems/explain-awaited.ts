// Explains a task that is waiting for its service's dependencies.

import type { Task } from "@swarmkit/proto/types";
import { type AwaitedService, awaitedServicesOf, dependenciesLabel } from "../stack/index.ts";
import { advise } from "../text/action.ts";
import type { Reason } from "./reason.ts";

const aims: Readonly<Record<AwaitedService["condition"], string>> = {
  started: "must start first",
  healthy: "must be running and healthy first",
  completed: "must complete first",
  stopped: "must stop first",
};

export function explainAwaited(task: Task): readonly Reason[] {
  const { name } = task.serviceAnnotations;
  const update = `'swarmctl service update ${name} --label-rm ${dependenciesLabel}'`;
  return awaitedServicesOf(task).map((awaited) => ({
    why: `service ${awaited.name} ${aims[awaited.condition]}: ${awaited.state}`,
    ...(awaited.condition === "stopped"
      ? { remedy: "wait for its stop grace period; if the task remains, check that node's engine" }
      : advise(
          { kind: "explain", name: awaited.name },
          (it) => `run ${it} to find the cause, or ${update} to start ${name} without waiting`,
        )),
  }));
}
