// Remembers each replica's hostname and overlay addresses, and decides which of its tasks may use the addresses.
// Reads tasks, services, nodes and the cluster. Writes identity records, and the tasks' labels for kept addresses and
// member names.

import type { Service, Task } from "@swarmkit/proto/types";
import { isOnNode, isTerminal, isWanted } from "@swarmkit/spec";
import {
  findIdentity,
  findIdentityKey,
  hashData,
  hasOwnData,
  identityRecords,
  keepsIdentity,
  toMemberName,
} from "@swarmkit/spec/clusters";
import { judgeFitness } from "@swarmkit/spec/fitness";
import { findVersionFor } from "@swarmkit/spec/in-force";
import { readLabel, taskMarkers } from "@swarmkit/spec/labels";
import { hasStarted, isHeld, moveMarkerOf } from "@swarmkit/spec/local-data";
import { findResources } from "@swarmkit/spec/swarm-state";
import { toMs } from "@swarmkit/spec/text";
import { isEqual } from "../lib/equal.ts";
import { addressRoleOf, listKeepable, sharesAddress } from "../model/networks/kept-addresses.ts";
import { shortIdLength } from "../model/networks/task-dns-names.ts";
import { withTaskLabels } from "../model/task-markers.ts";
import { compareByCreation } from "../model/task-time.ts";
import { putRecord, removeRecord } from "../records/records.ts";
import { changesReplaceAfter } from "../records/slot-data.ts";
import { type Component, listInherited, type Term } from "../store/component.ts";
import type { Batch, Commit, ReadView } from "../store/types.ts";
import {
  formatAddresses,
  keyOfReplica,
  listReplicaTasks,
  type Replica,
  readAddresses,
  readIdentity,
  toSpecOf,
} from "./identities.ts";

/** A removed service's data stays on its nodes, and so do its identities, up to this number. */
const unusedRecordsMax = 10_000;
/** Includes the networks that a replica has left, to which a rollback can return it. */
const networksMax = 32;

export class IdentityKeeper implements Component {
  readonly name = "identity-keeper";
  /** The replicas that have a task on standby, by the key of their record. */
  readonly #contested = new Map<string, Replica>();

  start(store: Batch, _now: number, term?: Term): void {
    for (const task of listInherited(store, term)) this.#review(task, store);
  }

  handle({ events }: Commit, store: Batch): void {
    for (const event of events) {
      if (event.table === "task") {
        if (this.#concerns(event.object)) this.#review(event.object, store);
        // A renamed service's task waits for one that has another key.
        if (this.#contested.size > 0 && !store.get("service", event.object.serviceId))
          this.#arbitrateAll(store);
      } else if (event.table === "node") {
        this.#arbitrateAll(store);
      } else if (event.table === "service" && event.kind === "update") {
        // Scaling a large service must not read all of its tasks.
        if (!mayRenameMembers(event.old, event.object)) continue;
        for (const task of store.find("task", { by: "service", serviceId: event.object.id }))
          this.#review(task, store);
      } else if (event.table === "cluster" && changesReplaceAfter(event)) this.start(store, 0);
    }
    if (events.some(({ kind, table }) => table === "service" && kind === "remove"))
      removeUnused(store);
  }

  tick(): void {}

  nextDeadline(): undefined {
    return undefined;
  }

  /** Most events are about tasks without data, which must cost next to nothing. */
  #concerns(task: Task): boolean {
    return (
      addressRoleOf(task) !== undefined ||
      Boolean(task.spec.container?.mounts.length) ||
      (this.#contested.size > 0 && this.#contested.has(keyOfReplica(task)))
    );
  }

  #review(task: Task, store: Batch): void {
    if (task.slot === 0 || task.jobIteration !== undefined) return;
    const service = store.get("service", task.serviceId);
    if (service !== undefined) {
      nameMember(store, task.id, findVersionFor(store, service, task));
      if (keepsIdentity(store, toSpecOf(task, service))) recordIdentity(store, task, service);
    }
    if (addressRoleOf(task) !== undefined || this.#contested.has(keyOfReplica(task)))
      this.#arbitrate(task, store);
  }

  #arbitrateAll(store: Batch): void {
    for (const replica of [...this.#contested.values()]) this.#arbitrate(replica, store);
  }

  /** Of the tasks that share an address, the one with the best rank is active. The dispatcher starts no other. */
  #arbitrate({ serviceAnnotations, serviceId, slot }: Replica, store: Batch): void {
    const replica = { serviceAnnotations, serviceId, slot };
    const ranked = listReplicaTasks(store, replica)
      .filter(({ networks, status }) => !isTerminal(status.state) && networks.length > 0)
      .map((task) => ({ task, rank: rankOf(store, task) }))
      .sort((left, right) => left.rank - right.rank || compareByCreation(right.task, left.task));
    const active: Task[] = [];
    for (const { rank, task } of ranked) {
      const wasStandby = addressRoleOf(task) === "standby";
      const isStandby =
        (wasStandby && rank === ranks.unneeded) || active.some((it) => sharesAddress(it, task));
      if (!isStandby) active.push(task);
      if (isStandby === wasStandby) continue;
      const labels = { [taskMarkers.keptAddresses]: isStandby ? "standby" : "active" };
      store.update((tx) => tx.update("task", withTaskLabels(task, labels)));
    }
    if (active.length < ranked.length) this.#contested.set(keyOfReplica(replica), replica);
    else this.#contested.delete(keyOfReplica(replica));
  }
}

const ranks = { running: 0, starting: 1, lost: 2, waiting: 3, unneeded: 4 } as const;

/** A task on a lost node keeps its addresses until another one is about to start, because that node may return first. */
function rankOf(view: ReadView, task: Task): number {
  const isDue = isOnNode(task) && task.desiredState !== "READY";
  if (isDue && addressRoleOf(task) !== "standby") {
    const { contact, isDisabled } = judgeFitness(view.get("node", task.nodeId));
    // An unfit node still stops its running tasks, but a start can hang with the engine.
    const isHung = isDisabled && task.status.state !== "RUNNING";
    const isLost = contact === "down" || isHung || moveMarkerOf(task) === "abandoned";
    return isLost && !isWanted(task) ? ranks.lost : ranks.running;
  }
  if (!isWanted(task) || isHeld(task)) return ranks.unneeded;
  return isDue ? ranks.starting : ranks.waiting;
}

/** A held change of the label comes into force later, which the update's status shows. */
function mayRenameMembers(old: Service, { previousSpec, spec, updateStatus }: Service): boolean {
  if (!isEqual(old.spec.annotations, spec.annotations)) return true;
  const isMembershipChange = toMemberName(spec, 1) !== toMemberName(previousSpec ?? spec, 1);
  return isMembershipChange && old.updateStatus?.state !== updateStatus?.state;
}

/** The label can be added to running replicas, whose peers must find them from then on. */
function nameMember(store: Batch, taskId: string, { spec }: Service): void {
  const task = store.get("task", taskId);
  if (task === undefined || isTerminal(task.status.state)) return;
  const { [taskMarkers.member]: old = "", ...others } = task.annotations.labels;
  const name = toMemberName(spec, task.slot);
  if (name === old) return;
  const labels = name === "" ? others : { ...others, [taskMarkers.member]: name };
  store.update((tx) =>
    tx.update("task", { ...task, annotations: { ...task.annotations, labels } }),
  );
}

/**
 * Returns the task that the record follows: the newest one that the allocator has given the identity, or that has run
 * without one, as before a switch to safe defaults. Stopped tasks count only until the service has a record.
 */
function findSource(tasks: readonly Task[], hasRecord: boolean): Task | undefined {
  const hasContainer = ({ status }: Task): boolean => Boolean(status.container?.containerId);
  const hasRun = (task: Task): boolean =>
    hasContainer(task) && (hasRecord ? task.status.state === "RUNNING" : hasStarted(task));
  const known = tasks
    .filter((it) => !hasRecord || (isWanted(it) && !isTerminal(it.status.state)))
    .toSorted(compareByCreation);
  return (
    known.findLast((it) => addressRoleOf(it) !== undefined || hasRun(it)) ??
    known.findLast((it) => hasContainer(it) && it.status.state === "SHUTDOWN")
  );
}

function recordIdentity(store: Batch, replica: Replica, service: Service): void {
  const isKnown = readIdentity(store, replica).serviceIds.includes(service.id);
  const tasks = store.find("task", { by: "slot", serviceId: service.id, slot: replica.slot });
  const source = findSource(tasks, isKnown);
  if (source === undefined) return;
  const spec = toSpecOf(source, service);
  const [key, oldKey] = [keyOfReplica(replica), findIdentityKey(store, spec, replica.slot)];
  const old = findIdentity(store, spec, replica.slot);
  const current = listKeepable(source).map(
    ({ addresses: [address = ""], network }) =>
      [network?.spec.annotations.name ?? "", address] as const,
  );
  const others = [...readAddresses(old)].filter(([name]) => !current.some(([it]) => it === name));
  const record = {
    ...old,
    hostname: hostnameOf(source, service) || old.hostname,
    addresses: formatAddresses([...current, ...others.slice(0, networksMax)]),
    serviceIds: isKnown ? old.serviceIds : [...old.serviceIds.slice(-1), service.id],
    data: hashData(spec, replica.slot),
  };
  // The former service may return to the rest of its data, and needs its identity then.
  const hasTakenAll = old.data.every((it) => record.data.includes(it));
  store.update((tx) => {
    if (oldKey !== key && hasTakenAll) removeRecord(tx, identityRecords, oldKey);
    putRecord(tx, identityRecords, key, record);
  });
}

/** A container's ID is a poor name, which only data can have come to depend on. */
function hostnameOf(task: Task, service: Service): string {
  const given = readLabel(task.annotations.labels, taskMarkers.hostname);
  if (given !== undefined) return given;
  if (task.spec.container?.hostname !== "" || !hasOwnData(toSpecOf(task, service))) return "";
  return task.status.container?.containerId.slice(0, shortIdLength) ?? "";
}

function removeUnused(store: Batch): void {
  const all = findResources(store, identityRecords);
  if (all.length <= unusedRecordsMax) return;
  const unused = all
    .filter((it) => !identityRecords.read(it).serviceIds.some((id) => store.get("service", id)))
    .sort((left, right) => toMs(right.meta.updatedAt) - toMs(left.meta.updatedAt));
  for (const { id } of unused.slice(unusedRecordsMax))
    store.update((tx) => tx.remove("resource", id));
}
