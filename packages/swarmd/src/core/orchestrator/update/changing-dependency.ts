// A safe update begins only after the updates of the services that it depends on, whichever client has started them.
// Its first task could otherwise exit for lack of a database, and a good version would count as failed.
import type { Service } from "@swarmkit/proto/types";
import { isJob, isUpdateUnderWay, isWanted } from "@swarmkit/spec";
import { dependenciesOf } from "@swarmkit/spec/stack";
import type { Millis } from "../../lib/time.ts";
import { DependencyGraph } from "../../model/dependency-graph.ts";
import type { ReadView } from "../../store/types.ts";
import { isTaskDirtyIn } from "../dirty-slots.ts";
import { instanceOf } from "../instance.ts";
import { isOpen } from "../node-eligibility.ts";
import { isStopping } from "../task-health.ts";
import { isPlaced, needsCapacityOf } from "./task-places.ts";

/** The interval between checks of a waiting update. */
export const dependencyCheckMs: Millis = 500;

export function findChangingDependency(view: ReadView, service: Service): Service | undefined {
  const graph = new DependencyGraph(view);
  return [...dependenciesOf(service.spec).keys()]
    .flatMap((name) => view.find("service", { by: "name", name }))
    .find(
      (it) => isChanging(view, it) && !graph.isMutual(service, it) && !isInWayOf(view, service, it),
    );
}

/** Whether the dependency's update waits for a port or resources that only the service's own update would free. */
function isInWayOf(view: ReadView, service: Service, dependency: Service): boolean {
  const tasks = view.find("task", { by: "service", serviceId: dependency.id });
  const blocked = tasks.find((it) => isWanted(it) && !isPlaced(it) && it.status.err !== "");
  if (blocked === undefined || tasks.some((it) => isStopping(view, it))) return false;
  return view
    .find("task", { by: "service", serviceId: service.id })
    .some((it) => isTaskDirtyIn(view, service, it) && needsCapacityOf(view, blocked, it));
}

/**
 * The update of a service that has changed in the same transaction may have no status yet. None begins for the task of a
 * global service on a paused node.
 */
function isChanging(view: ReadView, service: Service): boolean {
  if (isJob(service.spec)) return false;
  if (service.updateStatus !== undefined) return isUpdateUnderWay(service);
  return view
    .find("task", { by: "service", serviceId: service.id })
    .filter((task) => isWanted(task) && isTaskDirtyIn(view, service, task))
    .some((task) => isOpen(view, service, instanceOf(task, service)));
}
