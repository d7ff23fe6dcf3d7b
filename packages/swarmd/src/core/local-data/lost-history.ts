// A restore loses the history between the saved state and itself. Whatever a host dates to that period is unknown to the
// swarm, however the records, the nodes' IDs and the services' IDs have changed since.

import type { LastMounts } from "@swarmkit/proto/types";
import {
  findNodeOf,
  listCopies,
  listMountings,
  protectsData,
  toKey,
  toSpecKey,
} from "@swarmkit/spec/data-model";
import {
  directoryRecords,
  type HostName,
  isOnOwnDisk,
  isOnShare,
  unknownDirectory,
} from "@swarmkit/spec/directories";
import { slotKey, slotOfService } from "@swarmkit/spec/local-data";
import { findResources } from "@swarmkit/spec/swarm-state";
import { toMs } from "@swarmkit/spec/text";
import type { Millis } from "../lib/time.ts";
import { changeRecord, findRecord, putRecord } from "../records/records.ts";
import type { ReadView, WriteTransaction } from "../store/types.ts";
import { isSameHost, listOfSlot, type SlotDirectory } from "./departures.ts";
import { putUnmounted, rejectStale } from "./forgotten-copies.ts";
import { findLostPeriodEnd, lostHistoryRecords, periodsKey } from "./lost-periods.ts";

/** A host may return only after further restores. */
const periodsMax = 8;
const laterHostsMax = 32;
/** They must fit into one transaction. */
const knownHostsMax = 2000;

/** Precedes a restore's changes to the directory records. */
export function noteLostHistory(tx: WriteTransaction, now: Millis): void {
  const directories = findResources(tx, directoryRecords, "");
  if (directories.length === 0 && listCopies(tx).length === 0) return;
  const end = Math.floor(now);
  const changes = [
    ...tx.find("task", { by: "all" }).map(({ meta }) => toMs(meta.createdAt)),
    ...tx.find("service", { by: "all" }).map(({ meta }) => toMs(meta.updatedAt)),
  ];
  const start = [
    ...directories.map(({ meta }) => toMs(meta.updatedAt)),
    // A recovery has already replaced the tasks and changed the services.
    ...changes.filter((at) => at < end),
  ].reduce((left, right) => Math.max(left, right), 0);
  const { knownHosts = [], periods = [] } = findRecord(tx, lostHistoryRecords, periodsKey) ?? {};
  const hosts = new Set(listSlotHosts(tx).map((it) => `${it}@${end}`));
  putRecord(tx, lostHistoryRecords, periodsKey, {
    periods: [...periods, `${Math.ceil(start)}-${end}`].slice(-periodsMax),
    knownHosts: [...knownHosts, ...hosts].slice(-knownHostsMax),
  });
}

function listSlotHosts(view: ReadView): readonly string[] {
  return view
    .find("service", { by: "all" })
    .filter(({ spec }) => spec.replicated !== undefined && protectsData(view, spec))
    .flatMap((service) => listMountings(view, service, [1]))
    .flatMap(({ name, service, user }) => {
      const record = findRecord(view, directoryRecords, toKey(view, user, name));
      const slot = slotKey(service.spec.annotations.name, user.slot);
      return record?.isWritable && !isOnShare(record) ? `${slot} ${record.hostname}` : [];
    });
}

/** Where a slot has had a directory, and when. */
interface Sighting extends HostName {
  readonly path: string;
  readonly at: Millis;
}

/** Makes replicas wait whose directories a lost history has taken to other hosts. Returns whether there were any. */
export function recordLaterHosts(
  tx: WriteTransaction,
  host: HostName,
  lastMounts: readonly LastMounts[],
  countMax: number,
): boolean {
  const { knownHosts = [], periods = [] } = findRecord(tx, lostHistoryRecords, periodsKey) ?? {};
  if (periods.length === 0) return false;
  const later = lastMounts.flatMap((last) =>
    listOfSlot(tx, last).flatMap((directory) =>
      listSightings(host, last, directory.name).flatMap((it) => {
        const { record } = directory;
        // The slot has knowingly continued without that host, whose files are reported as diverged.
        if (record.unusedOn?.includes(it.hostname)) return [];
        const end = findLostPeriodEnd(tx, it.at);
        const mark = `${it.hostname}@${end}`;
        const isNew =
          end !== undefined &&
          !record.laterHosts?.includes(mark) &&
          !knownHosts.includes(`${slotKey(last.service, last.slot)} ${mark}`);
        // A directory without files may be on a share, unless the managers have called it a departure.
        const isLocal = it.nodeId === "" || isOnOwnDisk(record) || record.localOn !== "";
        return isNew && isLocal && !isSameHost(record, it) ? { directory, it, mark } : [];
      }),
    ),
  );
  for (const { directory, it, mark } of later.slice(0, countMax)) hold(tx, directory, it, mark);
  return later.length > 0;
}

function listSightings(host: HostName, last: LastMounts, path: string): readonly Sighting[] {
  const own = { ...host, path, at: last.createdAt };
  const departure = last.departures[path];
  if (departure === undefined) return [own];
  const { hostname, recordedAt: at } = departure;
  const next = { hostname, nodeId: "", path: departure.path || path, at };
  return at > own.at ? [next] : [next, own];
}

/** A directory at the same path is a rival. One at another path is data that the service's spec lacks. */
function hold(tx: WriteTransaction, directory: SlotDirectory, later: Sighting, mark: string): void {
  const { key: recordKey, service, slot, target } = directory;
  const record = findRecord(tx, directoryRecords, recordKey) ?? directory.record;
  const { laterHosts = [], rivalHostnames = [] } = record;
  const { hostname, path } = later;
  const data = { service, slot, name: path, target };
  const isRival = path === record.path;
  changeRecord(tx, directoryRecords, recordKey, {
    laterHosts: [...laterHosts, mark].slice(-laterHostsMax),
    rivalHostnames: isRival ? [...new Set([...rivalHostnames, hostname])] : rivalHostnames,
  });
  rejectStale(tx, data, later.nodeId);
  if (isRival) return;
  putUnmounted(tx, data, toSpecKey(service));
  const laterKey = toKey(tx, slotOfService(service, slot), path);
  const old = findRecord(tx, directoryRecords, laterKey);
  if (old && isSameHost(old, later)) return;
  // The slot returns to that host's directory when it gets the mount again.
  const left = old ? [...old.formerHostnames, old.hostname] : [];
  putRecord(tx, directoryRecords, laterKey, {
    ...record,
    ...unknownDirectory,
    hostname,
    nodeId: findNodeOf(tx, later)?.id ?? hostname,
    path,
    localOn: "",
    formerHostnames: left.filter((it) => it !== hostname),
    unusedOn: [],
    rivalHostnames: [],
    laterHosts: [],
  });
}
