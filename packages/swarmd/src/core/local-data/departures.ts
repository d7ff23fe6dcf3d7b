// A host remembers where its slots' directories have gone. A swarm that is restored from an earlier snapshot thus learns of
// the move from the host on which it would start the replica, even while the later host is down.

import type { Departure, LastMounts, Node, Service } from "@swarmkit/proto/types";
import { isEqual } from "@swarmkit/spec";
import { findNodeOf, protectsData, toKey } from "@swarmkit/spec/data-model";
import {
  type DirectoryRecord,
  directoryRecords,
  isOnOwnDisk,
  isOnShare,
  toHostName,
} from "@swarmkit/spec/directories";
import { slotOfService } from "@swarmkit/spec/local-data";
import { toMs } from "@swarmkit/spec/text";
import type { Millis } from "../lib/time.ts";
import { findResource } from "../records/records.ts";
import type { ReadView, WriteTransaction } from "../store/types.ts";
import { addRival, hasMount, mayHaveRun } from "./forgotten-copies.ts";

interface SlotDirectory {
  readonly service: Service;
  readonly slot: number;
  readonly name: string;
  readonly target: string;
  readonly record: DirectoryRecord;
  readonly recordedAt: Millis;
  /** Whether the record names the reporting node. */
  readonly isHere: boolean;
}

/** Returns the node's entries that lack a departure, with that added. */
export function listDeparted(
  view: ReadView,
  node: Node,
  lastMounts: readonly LastMounts[],
): readonly LastMounts[] {
  return lastMounts.flatMap((last) => {
    const hasLeft = ({ isHere, record, service }: SlotDirectory): boolean =>
      !isHere &&
      (record.formerHostnames.includes(toHostName(node).hostname) ||
        (isOnOwnDisk(record) && mayHaveRun(view, last, service, node.id)));
    const departures: Record<string, Departure> = { ...last.departures };
    for (const { name, record, recordedAt } of listOfSlot(view, node, last).filter(hasLeft))
      departures[name] = { hostname: record.hostname, recordedAt };
    return isEqual(departures, last.departures) ? [] : { ...last, departures };
  });
}

/** Makes a replica wait for a choice if its record is older than its departure from the node. Returns whether there was any. */
export function recordDepartures(
  tx: WriteTransaction,
  node: Node,
  lastMounts: readonly LastMounts[],
  countMax: number,
): boolean {
  const forgotten = lastMounts.flatMap((last) =>
    listOfSlot(tx, node, last).flatMap((it) => {
      const { hostname = "", recordedAt = 0 } = last.departures[it.name] ?? {};
      // A return to this node, or the choice of its directory, has changed the record since.
      const isForgotten = it.isHere && hostname !== "" && it.recordedAt < recordedAt;
      const isNew = !it.record.rivalHostnames?.length;
      return isForgotten && isNew && hasMount(it.service, tx, it) ? { ...it, hostname } : [];
    }),
  );
  for (const it of forgotten.slice(0, countMax)) addRival(tx, it, it.hostname, node.id);
  return forgotten.length > 0;
}

function listOfSlot(view: ReadView, node: Node, last: LastMounts): readonly SlotDirectory[] {
  const { slot, targets } = last;
  const [service] = view.find("service", { by: "name", name: last.service });
  if (!service || slot === 0 || !protectsData(view, service.spec)) return [];
  return Object.entries(targets).flatMap(([name, target]) => {
    const key = toKey(view, slotOfService(service, slot), name);
    const resource = findResource(view, directoryRecords, key);
    const record = resource && directoryRecords.read(resource);
    if (!resource || !record?.isWritable || isOnShare(record)) return [];
    const isHere = findNodeOf(view, record)?.id === node.id;
    const recordedAt = toMs(resource.meta.updatedAt);
    return { service, slot, name, target, record, recordedAt, isHere };
  });
}
