// The availability budget that every voluntary stop obeys: updates, rollbacks, rebalances, moves and drains. A budget
// covers the replicas of one service, or of all services of a cluster. It is computed from the store alone, so a new
// leader, and two services that change in one commit, get the same answer.
import type { Service, Task } from "@swarmkit/proto/types";
import {
  isTerminal,
  isUpdateUnderWay,
  isWanted,
  meetsConstraints,
  replicasOf,
} from "@swarmkit/spec";
import { type BudgetWait, type DownReason, downReasons } from "@swarmkit/spec/budget-wait";
import {
  breaksMajority,
  findIdentity,
  findMemberServices,
  isClusterMember,
  listMembers,
} from "@swarmkit/spec/clusters";
import { findDataNode } from "@swarmkit/spec/data-model";
import { isInOvertime, isUnhealthy } from "@swarmkit/spec/health";
import { inForce } from "@swarmkit/spec/in-force";
import { isAwaitingLostNode, isHeld, isIncoming, moveMarkerOf } from "@swarmkit/spec/local-data";
import { findMoveGroup } from "@swarmkit/spec/local-data-operations";
import { maxUnavailablePolicy, moveVolumesPolicy, readPolicy } from "@swarmkit/spec/policies";
import { placeName } from "@swarmkit/spec/problems";
import { nodeName, serviceName } from "@swarmkit/spec/text";
import { earliest, type Millis } from "../lib/time.ts";
import { newTask } from "../model/new-task.ts";
import { compareByCreation, isDatedAhead, statusTime } from "../model/task-time.ts";
import type { ReadView } from "../store/types.ts";
import { isTaskDirtyIn } from "./dirty-slots.ts";
import { type Instance, instanceKey } from "./instance.ts";
import { isNodeLost, isStopping, takesTraffic } from "./task-health.ts";
import { isUnproved, proofCheckMs } from "./update/proofs.ts";
import { isPlaced, needsPlaceOf, sharesVolume } from "./update/task-places.ts";
import { planUpdate, stopsFirst, type UpdatePlan } from "./update/update-plan.ts";

/** A wait is checked again at most this long after a change. Each check reads all tasks that share the budget. */
export const recheckMs: Millis = 500;

/** A replica that counts against the budget. */
interface Claim {
  /**
   * - `down`: no task serves, or none is known to.
   * - `unproved`: its task has only just started.
   * - `reserved`: its task stops as soon as the replacement has its image.
   * - `doubled`: its task serves until a move's replacement does.
   */
  readonly kind: "down" | "unproved" | "reserved" | "doubled";
  readonly task: Task;
  readonly isMoving: boolean;
}

/** Whether a service has no room for a pending task, although it has lost none. */
type IsFull = (task: Task) => boolean;

/** The state of a budget at one moment. The constructor runs in time linear in the number of tasks that share it. */
export class Budget {
  readonly limit: number;
  /** When the result changes without an event. */
  changesAt: Millis | undefined;
  readonly #view: ReadView;
  readonly #service: Service;
  /** By instance key. */
  readonly #claims = new Map<string, Claim>();
  /** How many of the claims rule out a stop. */
  #unavailableCount = 0;

  constructor(view: ReadView, service: Service, now: Millis) {
    this.#view = view;
    this.#service = service;
    this.limit = budgetOf(view, service);
    for (const member of listSharers(view, service)) {
      const plan = planUpdate(view, inForce(view, member));
      // Where the parallelism does not hold back the next stop, a bad version must have time to fail.
      const isOnTrial =
        member.updateStatus?.state === "UPDATING" &&
        (isClusterMember(member) || this.limit < plan.parallelism);
      const all = view.find("task", { by: "service", serviceId: member.id });
      if (member.id !== service.id && isSwitchedOff(view, member))
        this.#add({ kind: "down", task: toStoppedTask(member), isMoving: false });
      let isKnownFull: boolean | undefined;
      const isFull: IsFull = (task) => (isKnownFull ??= fillsAllNodes(view, all, task));
      for (const tasks of Map.groupBy(all, ({ slot }) => slot).values()) {
        if (!isOnTrial && isUndisturbed(view, tasks)) continue;
        const provenAt = findProvenTime(view, tasks, plan, isOnTrial, now);
        if (provenAt > now) this.changesAt = earliest([this.changesAt, provenAt]);
        const claim = findClaim(view, member, tasks, provenAt > now, isFull);
        if (claim !== undefined) this.#add(claim);
      }
    }
  }

  /** How many serving tasks a move may stop before their replacements run. */
  get stops(): number {
    // An update replaces the tasks anyway.
    return isUpdateUnderWay(this.#service) ? 0 : this.limit - this.#claims.size;
  }

  /** How many replacements a move may start next to their serving tasks. */
  get starts(): number {
    const moving = [...this.#claims.values()].filter(({ isMoving }) => isMoving);
    return isUpdateUnderWay(this.#service) ? 0 : this.limit - moving.length;
  }

  /** Whether a cluster that states no budget can do without all members on one node: they are a minority, and the rest are available. */
  allowsLossOf(nodeId: string): boolean {
    const [view, service] = [this.#view, this.#service];
    if (isUpdateUnderWay(service) || listStated(view, service).length > 0) return false;
    const members = listMembers(view, service);
    const lost = members
      .filter((it) => it.nodeId === nodeId)
      .map((it) => keyOf({ serviceId: it.service.id, slot: it.slot }));
    return (
      2 * lost.length < members.length && [...this.#claims.keys()].every((it) => lost.includes(it))
    );
  }

  /** Counts the task's replica as unavailable, if the budget has room for it. */
  take(task: Task): boolean {
    const own = this.#claims.get(keyOf(task));
    const isCounted = own !== undefined && own.kind !== "doubled";
    const othersCount = this.#isLeaving(task)
      ? this.#listOthers(task).length
      : this.#unavailableCount - Number(isCounted);
    if (othersCount >= this.limit) return false;
    if (!isCounted) this.#add({ kind: "reserved", task, isMoving: true });
    return true;
  }

  /** Whether a replica whose replacement exists may stop now. Other reservations do not count, or each would wait for the other. */
  allowsStop(task: Task): boolean {
    return this.#listOthers(task).filter(({ kind }) => kind !== "reserved").length < this.limit;
  }

  /** Says what keeps the task from stopping, and names the most lasting cause. */
  explain(task: Task): BudgetWait | undefined {
    const others = this.#listOthers(task);
    const order = Object.keys(downReasons);
    const [first] = others
      .map((claim) => ({ task: claim.task, ...explainClaim(this.#view, claim) }))
      .sort(
        (a, b) => order.indexOf(a.reason) - order.indexOf(b.reason) || a.task.slot - b.task.slot,
      );
    if (first === undefined) return undefined;
    const needed = others.length + 1;
    const strict = listStated(this.#view, this.#service).filter(({ limit }) => limit < needed);
    const services = strict.length > 0 ? strict.map(({ member }) => member) : [this.#service];
    const size = findMemberServices(this.#view, this.#service.spec).reduce(
      (sum, it) => sum + Math.max(1, replicasOf(it)),
      0,
    );
    const why = downReasons[first.reason].format(first.detail ?? "");
    return {
      replica: placeName(first.task, false),
      why,
      needed,
      services: breaksMajority(needed, size) ? [] : services.map(serviceName),
    };
  }

  #add(claim: Claim): void {
    this.#claims.set(keyOf(claim.task), claim);
    if (claim.kind !== "doubled") this.#unavailableCount += 1;
  }

  #listOthers(task: Task): readonly Claim[] {
    // Replicas that share a volume leave a drained node together, and only once all of them are up to date.
    const isCompanion = (other: Task): boolean =>
      this.#isLeaving(task) &&
      findMoveGroup(this.#view, other, task.nodeId).companions.includes(placeName(task, false));
    return [...this.#claims]
      .filter(([key, claim]) => key !== keyOf(task) && claim.kind !== "doubled")
      .map(([, claim]) => claim)
      .filter((claim) => !isCompanion(claim.task));
  }

  #isLeaving({ nodeId }: Task): boolean {
    const { spec } = this.#view.get("node", nodeId) ?? {};
    return spec?.availability === "DRAIN" && readPolicy(moveVolumesPolicy, spec);
  }
}

/** Returns the services whose replicas share the service's budget, including itself. */
export function listSharers(view: ReadView, service: Service): readonly Service[] {
  const stored = view.get("service", service.id) ?? service;
  return isClusterMember(stored) ? findMemberServices(view, stored.spec) : [stored];
}

/** Adds the services whose changes can make room in the budgets of the given ones. */
export function listSharerIds(view: ReadView, ids: readonly string[]): readonly string[] {
  const services = ids.flatMap((id) => view.get("service", id) ?? []);
  return [...ids, ...services.flatMap((it) => listSharers(view, it)).map(({ id }) => id)];
}

export function budgetOf(view: ReadView, service: Service): number {
  const stated = listStated(view, service).map(({ limit }) => limit);
  if (stated.length > 0) return Math.min(...stated);
  if (isClusterMember(service)) return 1;
  // A rollback must be able to go wherever its update has gone.
  const whole = inForce(view, service);
  const update = planUpdate(view, { ...whole, updateStatus: undefined });
  return Math.max(update.parallelism, planUpdate(view, whole).parallelism);
}

/** A task that holds a single-writer cluster volume must stop before its replacement can be scheduled. */
export function startsFirst(view: ReadView, service: Service, task: Task): boolean {
  const plan = planUpdate(view, inForce(view, service));
  // Only an update can make room for a start-first that the user has not asked for.
  return (
    plan.order === "START_FIRST" &&
    !stopsFirst(view, service, plan) &&
    !sharesVolume(view, task, task)
  );
}

function listStated(view: ReadView, service: Service): { member: Service; limit: number }[] {
  const members = listSharers(view, service).map((member) => inForce(view, member));
  const total = members.reduce((sum, member) => sum + replicasOf(member), 0);
  return members.flatMap((member) => {
    const stated = readPolicy(maxUnavailablePolicy, member.spec);
    if (stated === "auto") return [];
    const share = Math.max(1, Math.floor((total * stated.amount) / 100));
    return { member, limit: stated.isPercent ? share : stated.amount };
  });
}

/** The application still counts a member that has been scaled to zero. */
function isSwitchedOff(view: ReadView, member: Service): boolean {
  return (
    replicasOf(member) === 0 && findIdentity(view, member.spec, 1).serviceIds.includes(member.id)
  );
}

function toStoppedTask(service: Service): Task {
  const task = newTask({ id: "", service, cluster: undefined, slot: 1, nodeId: "", now: 0 });
  return { ...task, desiredState: "SHUTDOWN" };
}

function keyOf({ serviceId, slot }: Pick<Instance, "serviceId" | "slot">): string {
  return instanceKey({ serviceId, slot, nodeId: "" });
}

/** A shortcut for almost every slot of a large service: its only task serves, and has not moved. */
function isUndisturbed(view: ReadView, tasks: readonly Task[]): boolean {
  const task = tasks.length === 1 ? tasks[0] : undefined;
  if (task === undefined || moveMarkerOf(task) !== undefined) return false;
  return isWanted(task) && takesTraffic(view, task) && !isSilent(view, task);
}

/** A task that follows a move or a failure, or is on trial, counts as available only after the monitor period. */
function findProvenTime(
  view: ReadView,
  tasks: readonly Task[],
  { monitorMs, proofMs }: UpdatePlan,
  isOnTrial: boolean,
  now: Millis,
): Millis {
  const times = tasks
    .filter((task) => takesTraffic(view, task))
    .map((task) => {
      const hasMoved = (moveMarkerOf(task) ?? "pull-first") !== "pull-first";
      if (!isOnTrial && !hasMoved && countFailures(task, tasks) === 0) return 0;
      if (isDatedAhead(task, now)) return 0;
      const isInDoubt = isOnTrial && isUnproved(view, task, proofMs, now);
      return Math.max(statusTime(task) + monitorMs, isInDoubt ? now + proofCheckMs : 0);
    });
  return Math.max(0, ...times);
}

/** Counts the failed tasks that directly precede the task in its slot. */
function countFailures(task: Task, tasks: readonly Task[]): number {
  const earlier = tasks.filter((it) => compareByCreation(it, task) < 0).sort(compareByCreation);
  const hasFailed = ({ status }: Task): boolean => ["FAILED", "REJECTED"].includes(status.state);
  return earlier.length - 1 - earlier.findLastIndex((it) => !hasFailed(it));
}

function findClaim(
  view: ReadView,
  service: Service,
  tasks: readonly Task[],
  isUnproved: boolean,
  isFull: IsFull,
): Claim | undefined {
  const wanted = tasks.filter(isWanted);
  const serving = wanted.find((task) => takesTraffic(view, task));
  if (serving === undefined) {
    const task = wanted[0] ?? tasks.findLast(({ desiredState }) => desiredState !== "REMOVE");
    if (task === undefined) return undefined;
    const isMoving = wanted.some(isIncoming);
    // A cluster's majority is of all its members, whether or not they have ever run.
    const counts = isMoving || isClusterMember(service) || isLoss(view, task, tasks, isFull);
    return counts ? { kind: "down", task, isMoving } : undefined;
  }
  const incoming = wanted.find((task) => isIncoming(task) && !isHeld(task));
  const isMoving = isUnproved || incoming !== undefined;
  // After a leader change, a host that has lost power still seems to run its tasks.
  if (isSilent(view, serving)) return { kind: "down", task: serving, isMoving };
  if (isUnproved) return { kind: "unproved", task: serving, isMoving };
  if (incoming === undefined) return undefined;
  const willStop =
    moveMarkerOf(incoming) === "pull-first" && !isTaskDirtyIn(view, service, incoming);
  return { kind: willStop ? "reserved" : "doubled", task: serving, isMoving };
}

function isSilent(view: ReadView, { nodeId }: Task): boolean {
  return view.get("node", nodeId)?.status.state !== "READY";
}

/** A service with more replicas than room has lost nothing by the one that has no node. Each update makes that another one. */
function isLoss(view: ReadView, task: Task, tasks: readonly Task[], isFull: IsFull): boolean {
  if (!isWanted(task)) return false;
  if (isPlaced(task) || isAwaitingLostNode(task)) return true;
  const last = tasks.filter(isPlaced).sort(compareByCreation).at(-1);
  if (last === undefined) return false;
  if (task.status.err === "" || !isTerminal(last.status.state) || findDataNode(view, task))
    return true;
  return !isFull(task);
}

/** Whether the service's own replicas take the room that the task needs on every node that they have used, and none is lost. */
function fillsAllNodes(view: ReadView, all: readonly Task[], task: Task): boolean {
  const placed = all.filter((it) => isWanted(it) && isPlaced(it));
  // A start-first replacement takes a second place only for a while.
  if (new Set(placed.map(({ slot }) => slot)).size < placed.length) return false;
  const occupants = new Map(placed.map((it) => [it.nodeId, it]));
  const usedIds = new Set(all.map(({ nodeId }) => nodeId));
  const nodes = view
    .find("node", { by: "all" })
    .filter(
      (node) => (usedIds.has(node.id) || isNodeLost(node)) && meetsConstraints(task.spec, node),
    );
  return (
    nodes.length > 0 &&
    nodes.every(({ id }) => {
      const occupant = occupants.get(id);
      return occupant !== undefined && needsPlaceOf(view, task, occupant, true);
    })
  );
}

function explainClaim(
  view: ReadView,
  { kind, task }: Claim,
): { reason: DownReason; detail?: string } {
  const { nodeId, serviceId, slot, status } = task;
  const tasks = view.find("task", { by: "slot", serviceId, slot });
  const node = view.get("node", nodeId);
  if (!isWanted(task)) return { reason: task.id === "" ? "scaledDown" : "stopped" };
  if (node && isNodeLost(node)) return { reason: "lostNode", detail: nodeName(node) };
  if (node && isSilent(view, task)) return { reason: "silentNode", detail: nodeName(node) };
  if (isAwaitingLostNode(task))
    return { reason: "lostData", detail: downReasons.lostData.parse(status.err)?.[0] ?? "" };
  if (isUnhealthy(status) || isInOvertime(status)) return { reason: "unhealthy" };
  if (countFailures(task, tasks) > 1) return { reason: "failing" };
  if (kind === "unproved") return { reason: "unproved" };
  if (tasks.some(isHeld)) return { reason: "moving" };
  if (kind === "reserved" || tasks.some((it) => isStopping(view, it)))
    return { reason: "replaced" };
  if (!isPlaced(task) && status.err !== "") return { reason: "pending", detail: status.err };
  return { reason: "starting" };
}
