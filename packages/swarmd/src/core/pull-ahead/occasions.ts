// Says when tasks will be placed one after another, which is the only case in which a prediction can save time.
// Moves, rebalances and failovers place their tasks at once, so their nodes already pull together.
import type { Service } from "@swarmkit/proto/types";
import { isUpdateUnderWay, isWanted } from "@swarmkit/spec";
import { drainRecords } from "@swarmkit/spec/local-data";
import { dependenciesOf } from "@swarmkit/spec/stack";
import { changedKey, listRecords } from "../records/records.ts";
import type { ReadView, StoreEvent } from "../store/types.ts";

/** Whether the event starts such a sequence, or changes its course. Its progress does not count. */
export function changesOutlook(event: StoreEvent): boolean {
  if (event.table === "service" && event.kind !== "remove") {
    const { object } = event;
    const old = event.kind === "update" ? event.old : undefined;
    const isSame =
      old !== undefined &&
      old.specVersion?.index === object.specVersion?.index &&
      old.updateStatus?.state === object.updateStatus?.state;
    return !isSame && (isRolling(object) || hasDependencies(object));
  }
  return event.kind !== "update" && changedKey(event, drainRecords) !== undefined;
}

export function hasTasksToCome(view: ReadView): boolean {
  const isWaiting = (service: Service): boolean =>
    isUpdateUnderWay(service) ||
    view
      .find("task", { by: "service", serviceId: service.id })
      .some((task) => isWanted(task) && task.status.state === "PENDING");
  return (
    listRecords(view, drainRecords).size > 0 ||
    view
      .find("service", { by: "all" })
      .some((service) => isRolling(service) || (hasDependencies(service) && isWaiting(service)))
  );
}

function isRolling(service: Service): boolean {
  const { replicated } = service.spec;
  return isUpdateUnderWay(service) && (replicated === undefined || replicated.replicas > 1);
}

function hasDependencies({ spec }: Service): boolean {
  return dependenciesOf(spec).size > 0;
}
