// A safe update begins only after the updates of the services that it depends on, whichever client has started them.
// Its first task could otherwise exit for lack of a database, and a good version would count as failed.
import type { Service } from "@swarmkit/proto/types";
import { isJob, isUpdateUnderWay, isWanted } from "@swarmkit/spec";
import { findVersionFor } from "@swarmkit/spec/in-force";
import { isPausedByFailure } from "@swarmkit/spec/problems";
import { dependenciesOf } from "@swarmkit/spec/stack";
import { serviceName } from "@swarmkit/spec/text";
import { listUnstated } from "@swarmkit/spec/update-rules";
import type { Millis } from "../../lib/time.ts";
import { DependencyGraph } from "../../model/dependency-graph.ts";
import type { Batch, ReadView } from "../../store/types.ts";
import { listSharers } from "../budget.ts";
import { isTaskDirtyIn } from "../dirty-slots.ts";
import { instanceOf } from "../instance.ts";
import { isOpen } from "../node-eligibility.ts";
import { isStopping, takesTraffic } from "../task-health.ts";
import { isPlaced, needsCapacityOf } from "./task-places.ts";
import { planUpdate } from "./update-plan.ts";
import { writeAwaited, writePaused, writeRolledBack } from "./update-status.ts";

/** The interval between checks of a waiting update. */
const checkMs: Millis = 500;

export class DependencyWait {
  /** When to check again. */
  dueAt: Millis | undefined;
  /** The dependencies that have been seen changing. One that had failed before is no part of this release. */
  readonly #awaitedIds = new Set<string>();

  /** Returns whether the update may begin. It ends without a task if the version that it may need has failed. */
  check(store: Batch, service: Service, now: Millis): "waiting" | "ready" | "ended" {
    const failed = [...this.#awaitedIds]
      .flatMap((id) => store.get("service", id) ?? [])
      .find(hasFailed);
    if (failed !== undefined && giveUp(store, service, `it depends on ${serviceName(failed)}`, now))
      return "ended";
    const changing = listChanging(store, service);
    for (const { id } of changing.filter((it) => !hasFailed(it))) this.#awaitedIds.add(id);
    const [first] = changing;
    this.dueAt = first && now + checkMs;
    store.update((transaction) => writeAwaited(transaction, service, first));
    return first === undefined ? "ready" : "waiting";
  }
}

/** Ends an update because that of another service has failed, unless it is meant to continue after failures. */
export function giveUp(store: Batch, service: Service, relation: string, now: Millis): boolean {
  const { failureAction } = planUpdate(store, service);
  if (failureAction === "CONTINUE") return false;
  const reason = `${relation}, whose update has not succeeded`;
  const write =
    failureAction === "ROLLBACK" || isUntouched(store, service) ? writeRolledBack : writePaused;
  store.update((transaction) => write(transaction, service, { taskId: "", reason, now }));
  return true;
}

/** Safe updates pause only because data may have been migrated, which a version that has reached no replica cannot have done. */
function isUntouched(view: ReadView, service: Service): boolean {
  if (!listUnstated(service.spec).includes("failure-action")) return false;
  const tasks = view.find("task", { by: "service", serviceId: service.id }).filter(isWanted);
  const index = service.previousSpecVersion?.index;
  const { updateStatus: status } = service;
  const paused: Service = { ...service, updateStatus: status && { ...status, state: "PAUSED" } };
  return (
    tasks.length > 0 &&
    tasks.every((task) => findVersionFor(view, paused, task).specVersion?.index === index)
  );
}

function hasFailed(service: Service): boolean {
  return isPausedByFailure(service) || !!service.updateStatus?.state.startsWith("ROLLBACK");
}

function listChanging(view: ReadView, service: Service): readonly Service[] {
  const graph = new DependencyGraph(view);
  return [...dependenciesOf(service.spec).keys()]
    .flatMap((name) => view.find("service", { by: "name", name }))
    .filter(
      (it) => isChanging(view, it) && !graph.isMutual(service, it) && !isInWayOf(view, service, it),
    );
}

/** Whether the dependency's update waits for a port, resources or a cluster's budget that only the service's own update would free. */
function isInWayOf(view: ReadView, service: Service, dependency: Service): boolean {
  const own = view.find("task", { by: "service", serviceId: service.id });
  const isPeer = listSharers(view, service).some(({ id }) => id === dependency.id);
  if (isPeer && own.some((it) => isWanted(it) && !takesTraffic(view, it))) return true;
  const tasks = view.find("task", { by: "service", serviceId: dependency.id });
  const blocked = tasks.find((it) => isWanted(it) && !isPlaced(it) && it.status.err !== "");
  if (blocked === undefined || tasks.some((it) => isStopping(view, it))) return false;
  return own.some((it) => isTaskDirtyIn(view, service, it) && needsCapacityOf(view, blocked, it));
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
