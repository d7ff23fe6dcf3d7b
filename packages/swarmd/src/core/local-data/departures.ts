// A host remembers where its slots' directories have gone. A swarm that is restored from an earlier snapshot thus learns of
// the move from the host on which it would start the replica, even while the later host is down.

import type { Departure, LastMounts, Node, Service } from "@swarmkit/proto/types";
import { isEqual } from "@swarmkit/spec";
import {
  findNodeOf,
  listDirectories,
  listMountings,
  placeLaterData,
  protectsData,
  toData,
  toKey,
} from "@swarmkit/spec/data-model";
import {
  type DirectoryRecord,
  directoryRecords,
  type HostName,
  isOnOwnDisk,
  isOnShare,
} from "@swarmkit/spec/directories";
import { slotOfService } from "@swarmkit/spec/local-data";
import { toMs } from "@swarmkit/spec/text";
import type { Millis } from "../lib/time.ts";
import { findRecord, findResource } from "../records/records.ts";
import type { ReadView, StoreEvent } from "../store/types.ts";
import { mayHaveRun } from "./forgotten-copies.ts";

export interface SlotDirectory {
  readonly service: Service;
  readonly slot: number;
  /** The path that the node's last task of the slot has mounted. The record may have another one. */
  readonly name: string;
  readonly target: string;
  readonly key: string;
  readonly record: DirectoryRecord;
  readonly recordedAt: Millis;
}

/** Returns the node's entries whose departures have changed. */
export function listDeparted(
  view: ReadView,
  host: HostName,
  lastMounts: readonly LastMounts[],
): readonly LastMounts[] {
  return lastMounts.flatMap((last) => {
    const departures: Record<string, Departure> = { ...last.departures };
    for (const it of listOfSlot(view, last)) {
      const { hostname, path, rivalHostnames } = it.record;
      const user = slotOfService(it.service, it.slot);
      if (rivalHostnames?.length || placeLaterData(view, user)) continue;
      if (isSameHost(it.record, host)) delete departures[it.name];
      else if (hasLeft(view, host, last, it))
        departures[it.name] = { hostname, path, recordedAt: it.recordedAt };
    }
    return isEqual(departures, last.departures) ? [] : { ...last, departures };
  });
}

/** A restored manager has a new node ID, while its former node is still in the swarm. */
export function isSameHost(one: HostName, other: HostName): boolean {
  return one.hostname === other.hostname || one.nodeId === other.nodeId;
}

function hasLeft(view: ReadView, host: HostName, last: LastMounts, it: SlotDirectory): boolean {
  const { name, record, service, slot } = it;
  if (record.formerHostnames.includes(host.hostname)) return true;
  const own = findRecord(view, directoryRecords, toKey(view, slotOfService(service, slot), name));
  const hasHadSlot = (own && isSameHost(own, host)) || mayHaveRun(view, last, service, host.nodeId);
  return isOnOwnDisk(record) && hasHadSlot;
}

/** Returns the directories that the slot now writes to in place of the entry's: the same path, or else the same target. */
export function listOfSlot(view: ReadView, last: LastMounts): readonly SlotDirectory[] {
  const { slot, targets } = last;
  const paths = Object.entries(targets).filter(([name]) => toData(name).kind === "path");
  const [service] = view.find("service", { by: "name", name: last.service });
  if (!service || slot === 0 || paths.length === 0 || !protectsData(view, service.spec)) return [];
  const mounted = listMountings(view, service, [slot]).filter(
    (it) => it.user.slot === slot && it.kind === "path",
  );
  return paths.flatMap(([name, target]) => {
    const mount =
      mounted.find((it) => it.name === name) ?? mounted.find((it) => it.target === target);
    if (mount === undefined) return [];
    const key = toKey(view, mount.user, mount.name);
    const resource = findResource(view, directoryRecords, key);
    const record = resource && directoryRecords.read(resource);
    if (!resource || !record?.isWritable || isOnShare(record)) return [];
    return { service, slot, name, target, key, record, recordedAt: toMs(resource.meta.updatedAt) };
  });
}

/** Returns the record if the event gives it another host, or tells that its files are on that host's own disk. */
export function readMovedDirectory(event: StoreEvent): DirectoryRecord | undefined {
  if (event.table !== "resource" || event.object.kind !== directoryRecords.kind) return undefined;
  if (event.kind === "remove") return undefined;
  const record = directoryRecords.read(event.object);
  const old = event.kind === "update" ? directoryRecords.read(event.old) : undefined;
  const isMoved = old !== undefined && old.hostname !== record.hostname;
  const isFound = isOnOwnDisk(record) && !isOnOwnDisk(old);
  return record.isWritable && (isMoved || isFound) ? record : undefined;
}

/** Returns the nodes on which the services have had these directories, at any path. */
export function listLeftNodes(view: ReadView, moved: readonly DirectoryRecord[]): readonly Node[] {
  const all = moved.length > 0 ? listDirectories(view) : [];
  const hostnames = moved.flatMap(({ formerHostnames, hostname, path, service, target }) => {
    const others = all.filter(
      (it) => it.service === service && it.target === target && it.path !== path,
    );
    return [...formerHostnames, ...others.map((it) => it.hostname)].filter((it) => it !== hostname);
  });
  return [...new Set(hostnames)].flatMap(
    (hostname) => findNodeOf(view, { hostname, nodeId: "" }) ?? [],
  );
}
