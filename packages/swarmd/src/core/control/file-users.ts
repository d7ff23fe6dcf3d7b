// Finds the services that need a secret or config: those that reference it, and those that may roll back to a spec that
// does. A secret cannot be read back, so removing it too early may lose it for good. SwarmKit checks only current
// specs.
import type { Service, Task, TaskSpec } from "@swarmkit/proto/types";
import { isTerminal, isUpdatePaused, isUpdateUnderWay, isWanted } from "@swarmkit/spec";
import type { ReadView } from "../store/types.ts";

export interface FileUser {
  readonly service: Service;
  /** If the current spec does not reference the file: why it is still needed, and what the user should do. */
  readonly reason?: string;
}

/** Runs in time linear in the number of services, plus the number of tasks if no service references the file. */
export function findFileUsers(
  view: ReadView,
  isNamedIn: (spec: TaskSpec) => boolean,
): readonly FileUser[] {
  const services = view.find("service", { by: "all" });
  const named = services.filter(({ spec }) => isNamedIn(spec.task));
  if (named.length > 0) return named.map((service) => ({ service }));
  const users = new Map<string, FileUser>();
  for (const service of services) {
    const { previousSpec } = service;
    if (previousSpec === undefined || !isNamedIn(previousSpec.task)) continue;
    const reason = explainUpdate(service);
    if (reason !== undefined) users.set(service.id, { service, reason });
  }
  for (const task of view.find("task", { by: "all" })) {
    if (users.has(task.serviceId) || !mayNeedFiles(task) || !isNamedIn(task.spec)) continue;
    // The tasks of a removed service are about to stop.
    const service = view.get("service", task.serviceId);
    if (service === undefined) continue;
    const reason =
      explainUpdate(service) ?? "one of its tasks still uses it: retry after the task is replaced";
    users.set(service.id, { service, reason });
  }
  return [...users.values()];
}

/** Once an update has completed, the old file may be removed, even though that prevents a later rollback. */
function explainUpdate(service: Service): string | undefined {
  if (isUpdatePaused(service)) {
    return "its update is paused and may be rolled back: finish or roll back the update first";
  }
  if (!isUpdateUnderWay(service)) return undefined;
  return "its update is in progress and may be rolled back: retry after the update completes";
}

function mayNeedFiles(task: Task): boolean {
  return isWanted(task) && !isTerminal(task.status.state);
}
