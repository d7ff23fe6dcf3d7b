// One pass over a drained node: moves as many tasks as their services' budgets allow. Jobs may finish, and global
// tasks stop last. After the deadline, everything stops at once, except tasks that wait for their volumes to move
// and, by default, the members of a cluster.

import type { Node, Service, Task } from "@swarmkit/proto/types";
import { isGlobal, isJob, isTerminal, isWanted } from "@swarmkit/spec";
import { isClusterMember, listStranded } from "@swarmkit/spec/clusters";
import { keyOfSlot, tracksSlots } from "@swarmkit/spec/data-model";
import { isUnrouted } from "@swarmkit/spec/health";
import { listVersions } from "@swarmkit/spec/in-force";
import { drainRecords } from "@swarmkit/spec/local-data";
import {
  drainDeadlinePolicy,
  isPolicySet,
  moveVolumesPolicy,
  readPolicy,
} from "@swarmkit/spec/policies";
import { isOneOff } from "@swarmkit/spec/records";
import { earliest, type Millis } from "../../lib/time.ts";
import { findRecord, putRecord, removeRecord } from "../../records/records.ts";
import type { Batch } from "../../store/types.ts";
import { availabilityFor } from "../availability.ts";
import { Budget, startsFirst } from "../budget.ts";
import { findInstanceTasks, instanceOf } from "../instance.ts";
import type { RestartSupervisor } from "../restart/restart-supervisor.ts";
import { isNodeLost, isServing } from "../task-health.ts";
import { moveNextVolumes, stays } from "./drain-volumes.ts";

const listedSlotsMax = 1000;

export interface DrainPass {
  readonly store: Batch;
  readonly restarts: RestartSupervisor;
  readonly node: Node;
  readonly now: Millis;
}

/** What can let the drain continue. */
export interface DrainWait {
  readonly serviceIds: readonly string[];
  readonly until: Millis | undefined;
  /** Whether a cluster member waits for a host, which a change of any node may provide. */
  readonly awaitsHost?: boolean;
}

export function drainNode(pass: DrainPass): DrainWait {
  const members = listStranded(pass.store, pass.node.id);
  const { serviceIds, until } = moveTasks(
    pass,
    members.map(({ key }) => key),
  );
  const peerIds = members.flatMap(({ peers }) => peers.map(({ id }) => id));
  return { serviceIds: [...serviceIds, ...peerIds], until, awaitsHost: members.length > 0 };
}

function moveTasks(pass: DrainPass, stranded: readonly string[]): DrainWait {
  const { store, node, now } = pass;
  const movesVolumes = readPolicy(moveVolumesPolicy, node.spec);
  // The tasks of a node that is down are handled as lost, whatever its availability.
  const isUp = !isNodeLost(node);
  const data = isUp && movesVolumes ? moveNextVolumes(store, node, stranded) : undefined;
  const moved = data?.slots ?? [];
  const movedIds = moved.map(({ service }) => service.id);
  const live = isUp ? findLiveTasks(pass) : [];
  if (data === undefined && !live.some(isWanted)) {
    store.update((transaction) => removeRecord(transaction, drainRecords, node.id));
    return { serviceIds: [], until: undefined };
  }
  const startedAt = recordDrain(pass, data?.keys);
  if (!live.some(isWanted)) return { serviceIds: movedIds, until: undefined };
  const deadline = startedAt + readPolicy(drainDeadlinePolicy, node.spec);
  const isOverdue = deadline <= now;
  const byService = Map.groupBy(live, ({ serviceId }) => serviceId);
  const services = [...byService.keys()].flatMap((id) => store.get("service", id) ?? []);
  const hasOnlyGlobal = services.every(({ spec }) => isGlobal(spec) && !isJob(spec));
  const times = services.map((service) => {
    const awaitsMove = (task: Task): boolean =>
      moved.some((it) => it.service.id === service.id && it.slot === task.slot);
    const tasks = (byService.get(service.id) ?? []).filter(
      (task) => isWanted(task) && !awaitsMove(task),
    );
    // A forgotten shell must not hold up the drain.
    const isUrgent = isOneOff(service.spec);
    if (
      !isUrgent &&
      movesVolumes &&
      !tasks.some(({ slot }) => stays(store, { service, slot }, node, stranded)) &&
      listVersions(store, service).some(({ spec }) => tracksSlots(store, spec))
    )
      return undefined;
    // Only a deadline that the user has chosen may cost a cluster its majority.
    const isExempt = isClusterMember(service) && !isPolicySet(drainDeadlinePolicy, node.spec);
    if (isUrgent || (isOverdue && !isExempt) || hasOnlyGlobal)
      for (const task of tasks) stopFirst(pass, service, task);
    else if (service.spec.replicated !== undefined)
      return moveWithinBudget(pass, service, tasks, stranded);
    return undefined;
  });
  return {
    serviceIds: [...byService.keys(), ...movedIds],
    until: earliest(isOverdue ? times : [deadline, ...times]),
  };
}

function findLiveTasks({ store, node }: DrainPass): readonly Task[] {
  return store
    .find("task", { by: "node", nodeId: node.id })
    .filter(({ serviceId, status }) => serviceId !== "" && !isTerminal(status.state))
    .filter(({ serviceAnnotations }) => availabilityFor(node, serviceAnnotations) === "DRAIN");
}

/** Returns when the drain began. `unmoved` is undefined unless it moves volumes. */
function recordDrain(
  { store, node, now }: DrainPass,
  unmoved: readonly string[] | undefined,
): Millis {
  const old = findRecord(store, drainRecords, node.id);
  // The previous leader's clock may have been ahead.
  const startedAt = Math.min(old?.startedAt ?? now, now);
  const record = {
    ...old,
    startedAt,
    movesVolumes: unmoved !== undefined,
    unmoved: unmoved?.slice(0, listedSlotsMax) ?? [],
  };
  store.update((transaction) => putRecord(transaction, drainRecords, node.id, record));
  return startedAt;
}

/** Returns when the budget may allow more. */
function moveWithinBudget(
  pass: DrainPass,
  service: Service,
  tasks: readonly Task[],
  stranded: readonly string[],
): Millis | undefined {
  const { store, restarts, node, now } = pass;
  const isAlone = (task: Task): boolean =>
    findInstanceTasks(store, instanceOf(task, service)).filter(isWanted).length === 1;
  const running = tasks.filter((task) => isServing(store, task) && isAlone(task));
  // An unrouted task has already used up its part of the budget, and would wait for itself.
  for (const task of running.filter(isUnrouted)) stopFirst(pass, service, task);
  const movable = running.filter((task) => !isUnrouted(task));
  if (movable.length === 0) return undefined;
  const budget = new Budget(store, service, now);
  const { starts, changesAt } = budget;
  // A stranded member stays down, so a second one on its host would otherwise wait forever.
  const areStranded = movable.every(({ slot }) => stranded.includes(keyOfSlot(service, slot)));
  const stops = areStranded && budget.allowsLossOf(node.id) ? movable.length : budget.stops;
  let begun = 0;
  for (const task of movable.toSorted((left, right) => left.slot - right.slot)) {
    const isStartFirst = startsFirst(store, service, task) && restarts.shouldRestart(task, service);
    if (begun >= (isStartFirst ? starts : stops)) break;
    begun += 1;
    if (!isStartFirst) stopFirst(pass, service, task);
    else store.update((transaction) => restarts.startBeside(transaction, task, service, now));
  }
  return changesAt;
}

function stopFirst({ store, restarts, now }: DrainPass, service: Service, task: Task): void {
  store.update((transaction) => restarts.restart(transaction, task, service, now));
}
