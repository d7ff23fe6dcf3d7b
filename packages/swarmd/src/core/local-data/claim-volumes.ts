// Decides what a task's assignment to a node means for its volumes.

import type { Node, Service, Task } from "@swarmkit/proto/types";
import { isGlobal } from "@swarmkit/spec";
import type { Location } from "@swarmkit/spec/data-model";
import {
  bindingsOf,
  currentOn,
  findCopy,
  findSlotNodeId,
  listCopies,
  listGlobalCopies,
  locateVolumes,
  sharersOf,
} from "@swarmkit/spec/data-model";
import { findServiceOf } from "@swarmkit/spec/in-force";
import { type Labels, taskMarkers } from "@swarmkit/spec/labels";
import {
  isOnNode,
  isPerNodeWriter,
  isSpread,
  listVolumeMounts,
  planCopyRecord,
  type VolumeMount,
} from "@swarmkit/spec/local-data";
import { placeOn } from "@swarmkit/spec/local-data-operations";
import { type CopyMarker, type CopyRecord, toMarker } from "@swarmkit/spec/records";
import { toClaimsLabel } from "../model/volume-claims.ts";
import { withUse } from "../model/volume-use.ts";
import type { ReadView } from "../store/types.ts";

export interface Claims {
  readonly labels: Labels;
  /** Must be stored with the assignment, so that the volumes' other users follow at once. */
  readonly records: readonly CopyRecord[];
}

interface Assignment {
  readonly view: ReadView;
  readonly task: Task;
  readonly service: Service;
  readonly node: Node;
}

export function claimVolumes(view: ReadView, task: Task, node: Node): Claims {
  const service = findServiceOf(view, task);
  // The node checks these claims, in case a volume has disappeared since its last report.
  if (service === undefined || isGlobal(service.spec))
    return { labels: toClaimsLabel(listGlobalCopies(view, task)), records: [] };
  const assignment = { view, task, service, node };
  const located = locateVolumes(view, task);
  const records = listVolumeMounts(task).flatMap((mount) => {
    const location = located.find((one) => one.mount.name === mount.name);
    return claim(assignment, mount, location) ?? [];
  });
  const lastNodeId = located.length > 0 ? undefined : findSlotNodeId(view, service, task.slot);
  const bindings = bindingsOf(view, task);
  const kept = bindings.filter((it) => !it.isFree);
  const written = kept.filter((it) => it.isWritable);
  // A host that has rejoined has its directories under a new node ID.
  const isBack = written.length > 0 && written.every((it) => it.node?.id === node.id);
  const isAway = lastNodeId !== node.id && !isBack && (kept.length > 0 || bindings.length === 0);
  const [leftOn = isAway ? lastNodeId : undefined] = kept.flatMap(
    ({ location }) => (location && findUnseenDataNode(location, node)) ?? [],
  );
  const left = leftOn === undefined ? {} : { [taskMarkers.dataLeftOn]: leftOn };
  return { labels: { ...toClaimsLabel(records), ...left }, records };
}

/** Returns undefined if the task reads whatever the node has. */
function claim(
  { view, task, service, node }: Assignment,
  mount: VolumeMount,
  location: Location | undefined,
): CopyRecord | undefined {
  const copies = listCopies(view, mount.name);
  if (copies.some(({ state }) => state === "remote")) return undefined;
  const own = currentOn(view, mount.name, node.id) && findCopy(view, mount.name, node.id);
  const reserve = (marker: Partial<CopyMarker>): CopyRecord => {
    const record = planCopyRecord(copies, placeOn(node, mount.name), "reserved", marker);
    return withUse(record, task, mount, 0);
  };
  const isAway = location !== undefined && !isOnNode(location.current, node.id);
  if (isAway && !mount.isWritable) return undefined;
  // Scratch space must not outrank the copy that it leaves, which may be another service's data.
  const isScratch =
    isAway && bindingsOf(view, task).some((it) => it.name === mount.name && it.role === "scratch");
  // Nor may a task outrank the separate copy of another service's replica.
  const { isPerNode, serviceId = "" } = location?.current.record ?? {};
  const isForeign = isPerNode && serviceId !== service.id && view.get("service", serviceId);
  if (isAway && !isScratch && !isForeign && !isPerNodeWriter(service.spec, mount, view)) {
    const { dataId, divergedFrom, divergence } = location.current.record;
    return reserve({
      ...(own ? { ...toMarker(own), generation: own.generation + 1 } : { dataId: task.id }),
      state: "current",
      divergedFrom: divergedFrom || dataId,
      divergence: divergence + 1,
    });
  }
  if (own !== undefined) return own;
  // The first task decides where a shared volume will be, even if it only reads.
  const writers = sharersOf(view, mount.name).filter((sharer) => sharer.mount.isWritable);
  const isShared =
    writers.length > 0 && !writers.some((it) => isSpread(it.service.spec, it.mount, view));
  if (!mount.isWritable && !isShared) return undefined;
  return reserve({ dataId: task.id, isPerNode: !isShared && isSpread(service.spec, mount, view) });
}

/** Returns a node that has data which the task will not see. */
function findUnseenDataNode(
  { current, alternatives, node: dataNode }: Location,
  node: Node,
): string | undefined {
  if (!isOnNode(current, node.id)) return dataNode?.id ?? current.record.nodeId;
  return [...current.rivals, ...alternatives][0]?.record.nodeId;
}
