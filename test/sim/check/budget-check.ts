// Checks that an update, a drain or a move never stops a serving task while the service's availability budget is used up.
import type { Task } from "../../../packages/proto/gen/types.ts";
import { isUnhealthy } from "../../../packages/spec/src/health.ts";
import { compareTaskStates, isWanted } from "../../../packages/spec/src/index.ts";
import { moveMarkerOf } from "../../../packages/spec/src/local-data/index.ts";
import { maxUnavailablePolicy } from "../../../packages/spec/src/policies/index.ts";
import type { Commit, ReadView } from "../../../packages/swarmd/src/core/store/types.ts";
import { Violation } from "../engine/world.ts";

/** `view` is the state right after the commit. Only services with an explicit number as their budget are checked. */
export function checkBudgets({ events }: Commit, view: ReadView): void {
  for (const event of events) {
    if (event.table !== "task" || event.kind !== "update") continue;
    const { object: task, old } = event;
    if (!isServing(view, old) || task.desiredState !== "SHUTDOWN") continue;
    const service = view.get("service", task.serviceId);
    const budget = Number(service?.spec.annotations.labels[maxUnavailablePolicy.label] ?? Infinity);
    if (!Number.isFinite(budget)) continue;
    const all = view.find("task", { by: "service", serviceId: task.serviceId });
    const slots = Map.groupBy(all, ({ slot }) => slot);
    const own = slots.get(task.slot) ?? [];
    const isVoluntary = isDown(view, own) && own.some((it) => isReplacement(it, task));
    const down = [...slots.values()].filter((tasks) => isDown(view, tasks));
    if (!isVoluntary || down.length <= budget) continue;
    throw new Violation("budget", `stopping ${task.id} leaves ${down.length} slots unavailable`);
  }
}

function isReplacement(task: Task, old: Task): boolean {
  const isUpdate = task.specVersion?.index !== old.specVersion?.index;
  return isWanted(task) && (isUpdate || moveMarkerOf(task) !== undefined);
}

function isDown(view: ReadView, tasks: readonly Task[]): boolean {
  const hasRun = tasks.some(
    ({ nodeId, status }) => nodeId !== "" && compareTaskStates(status.state, "ASSIGNED") >= 0,
  );
  return hasRun && tasks.some(isWanted) && !tasks.some((task) => isServing(view, task));
}

function isServing(view: ReadView, task: Task): boolean {
  const isUp = view.get("node", task.nodeId)?.status.state !== "DOWN";
  return isWanted(task) && task.status.state === "RUNNING" && !isUnhealthy(task.status) && isUp;
}
