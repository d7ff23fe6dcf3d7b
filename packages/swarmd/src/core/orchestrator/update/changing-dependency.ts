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

/** The interval between checks of a waiting update. */
export const dependencyCheckMs: Millis = 500;

export function findChangingDependency(view: ReadView, service: Service): Service | undefined {
  const graph = new DependencyGraph(view);
  return [...dependenciesOf(service.spec).keys()]
    .flatMap((name) => view.find("service", { by: "name", name }))
    .find((it) => isChanging(view, it) && !graph.isMutual(service, it));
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
