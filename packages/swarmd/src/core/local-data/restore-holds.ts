// Which tasks must not run because their data is being restored.

import type { Service, Task } from "@swarmkit/proto/types";
import {
  currentKey,
  formatVolumeHold,
  type HeldCopy,
  lineageRecords,
  type RestoreRecord,
  recoveryHold,
  recoveryRecords,
  restoreRecords,
} from "@swarmkit/spec/backups";
import {
  bindingsOf,
  type Copy,
  copyOn,
  type Data,
  findDataNode,
  listMounted,
  listSlots,
  mountsData,
  noSite,
  overlaps,
  ownerOf,
  sharedSite,
  toData,
} from "@swarmkit/spec/data-model";
import { slotOfService, type VolumeUser, withRivals } from "@swarmkit/spec/local-data";
import { stackOf } from "@swarmkit/spec/stack";
import { wireTexts } from "@swarmkit/spec/text";
import { isEqual } from "../lib/equal.ts";
import { findRecord, listRecords } from "../records/records.ts";
import { mayRun } from "../records/task-liveness.ts";
import type { ReadView, StoreEvent } from "../store/types.ts";
import { listAwaitedPeers, listHeadStarts } from "./restore-order.ts";

/** One volume name or path that a restore holds. */
interface HeldData extends Data {
  readonly serviceId: string;
  readonly copies: readonly HeldCopy[];
  readonly reason: string;
  readonly isRecovery: boolean;
}

export class RestoreHolds {
  #holds: readonly HeldData[] = [];
  #holdsAll = false;
  /** By service ID, the peer for whose restore a member waits. */
  #awaitedPeers: ReadonlyMap<string, string> = new Map();
  /** By service ID, the members that start after the others. */
  #lateSlots: ReadonlyMap<string, readonly number[]> = new Map();

  /** Returns true if anything has changed. */
  refresh(view: ReadView): boolean {
    const before = this.#describe();
    const { isDrill = false } = findRecord(view, lineageRecords, currentKey) ?? {};
    this.#holds = [...listRecords(view, restoreRecords)].flatMap(([key, it]) =>
      listHolds(key, it, isDrill),
    );
    const { phase = "done" } = findRecord(view, recoveryRecords, currentKey) ?? {};
    this.#holdsAll = phase !== "data" && phase !== "done";
    this.#awaitedPeers = listAwaitedPeers(view);
    this.#lateSlots = new Map([...listHeadStarts(view)].map(([id, it]) => [id, it.lateSlots]));
    return !isEqual(before, this.#describe());
  }

  #describe(): unknown {
    return [this.#holds, this.#holdsAll, [...this.#awaitedPeers], [...this.#lateSlots]];
  }

  observe(event: StoreEvent, view: ReadView): boolean {
    const kind = event.table === "resource" && event.object.kind;
    return (kind === restoreRecords.kind || kind === recoveryRecords.kind) && this.refresh(view);
  }

  /** Returns why the task must not be assigned. */
  explain(view: ReadView, task: Task): string | undefined {
    if (this.#holdsAll) return recoveryHold;
    const peer = this.#awaitedPeers.get(task.serviceId);
    if (peer !== undefined) return wireTexts.awaitsPeerRestore.format(peer);
    if (this.#lateSlots.get(task.serviceId)?.includes(task.slot))
      return wireTexts.awaitsNewerMembers.format();
    return this.explainData(view, task, task.nodeId || undefined);
  }

  /** Returns why the task must not use its data on the node, which is by default the one that has the data. */
  explainData(view: ReadView, user: VolumeUser, nodeId?: string): string | undefined {
    return this.#holds.length === 0 ? undefined : findHold(view, this.#holds, user, nodeId)?.reason;
  }
}

function listHolds(key: string, restore: RestoreRecord, isDrill = false): readonly HeldData[] {
  const { heldCopies, heldVolumes, phase, serviceId } = restore;
  const byName = Map.groupBy(heldCopies, ({ name }) => name);
  return heldVolumes.map((name) => ({
    ...toData(name),
    serviceId,
    isRecovery: restore.isRecovery,
    copies: byName.get(name) ?? [toHeld({ ...toData(name), site: sharedSite })],
    reason: formatVolumeHold(name, key, phase === "failed", restore, isDrill),
  }));
}

/** The restored service stops on all nodes, because its replicas' data belongs together. */
function findHold(
  view: ReadView,
  holds: readonly HeldData[],
  user: VolumeUser,
  nodeId?: string,
): HeldData | undefined {
  const mounted = listMounted(user);
  return holds.find((held) => {
    const used = mounted.filter((it) => mountsData(it, held));
    if (used.length === 0) return false;
    if (ownerOf(view, user)?.id === held.serviceId) return true;
    if (nodeId === undefined && meansHeldVolume(view, user, held)) return true;
    // Until the writer's directory is back, nothing says on which node a reader belongs.
    const isReader = held.kind === "path" && used.every((it) => !it.isWritable);
    if (nodeId === undefined && held.isRecovery && isReader) return true;
    const site = nodeId ?? findDataNode(view, user)?.nodeId ?? sharedSite;
    const hostname = view.get("node", site)?.description?.hostname;
    const own = used.map((it) => copyOn(view, it, site));
    return held.copies.some(
      (copy) =>
        copy.hostname === hostname ||
        (!copy.apartIds.includes(site) && own.some((it) => overlaps(it, copy))),
    );
  });
}

/** A task whose other data is elsewhere could start there on an empty volume, which would then outrank the restored one. */
function meansHeldVolume(view: ReadView, user: VolumeUser, held: HeldData): boolean {
  return bindingsOf(view, user).some(
    ({ location, name, place }) =>
      location && name === held.name && held.copies.some((it) => it.hostname === place?.hostname),
  );
}

/** Returns a task that may still be using one of the restore's copies. */
export function findHeldTask(view: ReadView, restore: RestoreRecord): Task | undefined {
  const holds = listHolds("", restore);
  return view
    .find("task", { by: "all" })
    .find((task) => mayRun(view, task) && findHold(view, holds, task, task.nodeId));
}

export function isHeldFor(view: ReadView, restore: RestoreRecord, user: VolumeUser): boolean {
  return findHold(view, listHolds("", restore), user) !== undefined;
}

export type Held = Pick<RestoreRecord, "heldVolumes" | "heldCopies">;

export const nothingHeld: Held = { heldVolumes: [], heldCopies: [] };

export function toHeld(
  { kind, name, site }: Copy,
  hostname = "",
  apartIds: readonly string[] = [],
): HeldCopy {
  return { kind, name, site, hostname, apartIds };
}

/** Adds the targets, and the copies that the service has on other hosts, to what a restore holds. */
export function hold(
  view: ReadView,
  service: Service,
  old: Held,
  targets: readonly HeldCopy[],
): Held {
  const names = targets.map(({ name }) => name);
  const present = listSlots(view, service)
    .flatMap((slot) => bindingsOf(view, slotOfService(service, slot)))
    .filter(({ name }) => names.includes(name))
    .flatMap(({ location, place, ...data }) => {
      const all = location ? [location.current, ...location.alternatives].flatMap(withRivals) : [];
      return [...all.flatMap((it) => it.onNodes), ...(place ? [place] : [])]
        .filter(
          ({ hostname }) =>
            !targets.some((it) => it.name === data.name && it.hostname === hostname),
        )
        .map(({ hostname, nodeId }) => {
          const copy = copyOn(view, data, nodeId);
          // The restore does not write to a copy on another host's own disk, so only its targets can reach further users.
          const apartIds = copy.site === sharedSite ? [] : listApart(targets, data.name);
          return toHeld(copy, hostname, apartIds);
        });
    });
  const copies = [...old.heldCopies, ...present, ...targets];
  return {
    heldVolumes: [...new Set([...old.heldVolumes, ...names])],
    heldCopies: [...new Map(copies.map((it) => [`${it.site} ${it.name}`, it])).values()],
  };
}

/** Returns the nodes that are known to share none of the path's targets. */
function listApart(targets: readonly HeldCopy[], name: string): readonly string[] {
  const [first, ...others] = targets.filter((it) => it.name === name);
  return first?.apartIds.filter((id) => others.every((it) => it.apartIds.includes(id))) ?? [];
}

/** Holds data that has no target yet. Only the present copies and the tasks without data wait. */
export function holdUnplaced(view: ReadView, service: Service, names: readonly string[]): Held {
  const targets = names.map((name) => toHeld({ ...toData(name), site: noSite }));
  return hold(view, service, nothingHeld, targets);
}

/** Cron jobs and backups wait while this is true. */
export function isRecovering(view: ReadView): boolean {
  return (findRecord(view, recoveryRecords, currentKey)?.phase ?? "done") !== "done";
}

/** A cron job reaches its stack's data over the network too, so holding the volumes is not enough. */
export function lacksStackData(view: ReadView, job: Service): boolean {
  const stack = stackOf(job);
  return [...listRecords(view, restoreRecords).values()]
    .flatMap(
      (it) => (it.isIncomplete && it.backupId !== "" && view.get("service", it.serviceId)) || [],
    )
    .some((service) => stack !== undefined && stackOf(service) === stack);
}
