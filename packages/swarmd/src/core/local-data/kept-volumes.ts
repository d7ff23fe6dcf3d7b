// Decides which volumes a node keeps from its own engine's prune: the sticky or protected data that `volume rm` would refuse to remove.

import type { ReportCopiesResponse, Service } from "@swarmkit/proto/types";
import {
  findCopy,
  findLoss,
  findRole,
  isSticky,
  listDataOn,
  protectsData,
  type Sharer,
  sharersOf,
} from "@swarmkit/spec/data-model";
import { toVolumeName } from "@swarmkit/spec/directories";
import { isNodeLost } from "@swarmkit/spec/fitness";
import { isSuperseded, slotOfService } from "@swarmkit/spec/local-data";
import { copyLeaseRecords, isSwarmData, replacedName } from "@swarmkit/spec/local-data-operations";
import { defaultStickyVolumesPolicy, readPolicy } from "@swarmkit/spec/policies";
import type { CopyRecord } from "@swarmkit/spec/records";
import { findCluster } from "@swarmkit/spec/swarm-state";
import { emptyAnnotations } from "../model/empty.ts";
import { listRecords } from "../records/records.ts";
import type { ReadView } from "../store/types.ts";

export function listKeptVolumes(
  view: ReadView,
  reported: readonly CopyRecord[],
): Pick<ReportCopiesResponse, "kept" | "released"> {
  const leases = [...listRecords(view, copyLeaseRecords).values()];
  const lists = { kept: [] as string[], released: [] as string[] };
  for (const { name, nodeId } of reported) {
    // A volume that is being removed gets no verdict on any node, because several nodes can share one engine.
    if (leases.some((it) => it.name === name && it.operation === "removal")) continue;
    const verdict = judge(view, name, nodeId);
    if (verdict !== undefined) lists[verdict].push(name);
  }
  return lists;
}

/** Returns undefined if the last verdict stands, as it does after the removal of the service. */
function judge(view: ReadView, name: string, nodeId: string): "kept" | "released" | undefined {
  const copy = findCopy(view, name, nodeId);
  if (copy === undefined) return undefined;
  const isUp = (id: string): boolean => !isNodeLost(view.get("node", id));
  // An old copy of protected data stays until the user removes it.
  if (isSuperseded(copy) && isProtected(view, name)) return "kept";
  // An incoming copy becomes the current one without any event on its node.
  if (copy.state !== "incoming" && findLoss(view, copy, { isUp }) === undefined) return "released";
  const original = name.replace(replacedName, "");
  // The files that a restore has taken out of a directory stay as safe from a prune as they were there.
  const directories = original === name ? [] : listDataOn(view, nodeId).directories;
  if (directories.some(({ path }) => toVolumeName(path) === original)) return "kept";
  const sharers = sharersOf(view, original);
  const users = sharers.map(({ service }) => service);
  const writerId = findCopy(view, original, nodeId)?.serviceId ?? "";
  const writer = view.get("service", writerId);
  if (sharers.length > 0 && sharers.every((it) => isScratch(view, it))) return "released";
  const keeps = (it: Service): boolean => isSticky(view, it) || protectsData(view, it.spec);
  if ([writer, ...users].some((it) => it && keeps(it))) return "kept";
  if (sharers.some(({ mount, service }) => mount.isWritable && service.id === writerId))
    return "released";
  const cluster = findCluster(view);
  const isDefault =
    protectsData(view, { annotations: emptyAnnotations }) ||
    (cluster !== undefined && readPolicy(defaultStickyVolumesPolicy, cluster.spec));
  // A volume that a service reads is the swarm's data too. Its marker no longer says who wrote it.
  const isRead = sharers.some(({ mount }) => !mount.isWritable);
  return isDefault && (isRead || isSwarmData(copy)) ? "kept" : undefined;
}

function isProtected(view: ReadView, name: string): boolean {
  const sharers = sharersOf(view, name);
  if (sharers.length === 0) return protectsData(view, { annotations: emptyAnnotations });
  return sharers.some((it) => protectsData(view, it.service.spec) && !isScratch(view, it));
}

function isScratch(view: ReadView, { mount, service }: Sharer): boolean {
  return findRole(view, slotOfService(service, 1), { ...mount, kind: "volume" }) === "scratch";
}
