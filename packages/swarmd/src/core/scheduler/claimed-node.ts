// Keeps a task that could run anywhere from taking the place or the data of a replica that needs one particular node.
import type { Service, Task } from "@swarmkit/proto/types";
import { isWanted } from "@swarmkit/spec";
import { replicasPerNodeMax } from "@swarmkit/spec/directories";
import { listVolumeMounts, moveMarkerOf, slotRecords } from "@swarmkit/spec/local-data";
import { findDataHome } from "../local-data/data-home.ts";
import { listCopies } from "../local-data/volume-copies.ts";
import type { VolumeLocator } from "../local-data/volume-locator.ts";
import { listRecords } from "../records/records.ts";
import type { ReadView } from "../store/types.ts";
import { type Filter, judge } from "./filter.ts";
import type { NodeInfo } from "./node-info.ts";
import type { NodeSet } from "./node-set.ts";

/**
 * Returns a node that suits the task, but has the data of another replica that awaits its assignment. That wait is
 * short, because the node also suits the other replica.
 */
export function findClaimedNode(
  task: Task,
  service: Service,
  locator: VolumeLocator,
  nodes: Pick<NodeSet, "get">,
  filters: readonly Filter[],
): NodeInfo | undefined {
  const { view } = locator;
  return listRivalSlots(view, task, service)
    .filter((slot) => slot !== task.slot)
    .flatMap((slot) => view.find("task", { by: "slot", serviceId: service.id, slot }))
    .filter((it) => isWanted(it) && it.nodeId === "" && moveMarkerOf(it) !== "planned")
    .flatMap((it) => findDataHome(locator, it) ?? [])
    .filter(({ doubt }) => doubt === undefined)
    .flatMap(({ nodeId }) => nodes.get(nodeId) ?? [])
    .find((node) => judge(filters, node) === undefined);
}

/** A slot can lose a copy that it has yet to inherit from a removed service, or its place on a node with a limit. */
function listRivalSlots(view: ReadView, task: Task, { spec }: Service): readonly number[] {
  const heirs = listVolumeMounts(task)
    .flatMap(({ name }) => listCopies(view, name))
    .filter(({ serviceId }) => view.get("service", serviceId) === undefined)
    .map(({ writer }) => Number(writer.split(".").at(-1)) || 1);
  const settled = Number.isFinite(replicasPerNodeMax(spec))
    ? [...listRecords(view, slotRecords, `${spec.annotations.name}.`).values()]
    : [];
  return [...new Set([...heirs, ...settled.map(({ slot }) => slot)])];
}
