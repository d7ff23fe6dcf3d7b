// Assigns pending tasks to nodes. Keeps per-node totals and groups of pending tasks, both updated from commits. Each
// changed object is read from the latest state, so uncommitted proposals are included and a stale commit is harmless.
//
// Reads nodes, services, tasks, volumes and the records of local data. Writes copy records, Task.Annotations, Task.NodeID,
// Task.Status (PENDING to ASSIGNED or SHUTDOWN),
// Task.AssignedGenericResources, Task.Volumes, a hook's reservations and the volumes' publish statuses. A rebalance also
// writes move records.

import type { Task } from "@swarmkit/proto/types";
import { compareTaskStates, isTerminal, isWanted } from "@swarmkit/spec";
import { drainedFrom } from "@swarmkit/spec/clusters";
import { sharedSite, tracksSlots } from "@swarmkit/spec/data-model";
import { moveMarkerOf } from "@swarmkit/spec/local-data";
import { earliest, type Millis } from "../lib/time.ts";
import { claimVolumes } from "../local-data/claim-volumes.ts";
import { affectsDirectoryFilters } from "../local-data/directories.ts";
import { RestoreHolds } from "../local-data/restore-holds.ts";
import { clusterMounts } from "../model/volume-sources.ts";
import { type Component, listInherited, type Term } from "../store/component.ts";
import type { NodeAddresses } from "../store/node-addresses.ts";
import { isMereProgress } from "../store/task-progress.ts";
import type { Batch, Commit, StoreEvent } from "../store/types.ts";
import { unlimitedAddresses } from "./address-filter.ts";
import { AwaitedNodes } from "./awaited-nodes.ts";
import { CanaryRooms, type Turn } from "./canary-rooms.ts";
import { assignTask, describeFailure, shutDownTask } from "./decisions.ts";
import { DependencyGate } from "./dependency-gate.ts";
import { explainFailures, type Filter, judge } from "./filter.ts";
import { affectsReleaseFilters, directoryFilters, filtersFor, releaseFilters } from "./filters.ts";
import { chooseFollowedNode, type FollowedNode, findFollowedNode } from "./followed-node.ts";
import { LeavingTasks } from "./leaving-tasks.ts";
import type { NodeInfo } from "./node-info.ts";
import { NodeSet } from "./node-set.ts";
import { affectsOwnNodes, chooseOwnNode, mayHaveOwnNode, type NodeDecision } from "./own-node.ts";
import { PendingGroups } from "./pending-groups.ts";
import { placeGroup } from "./place-group.ts";
import { PreassignedTasks } from "./preassigned-tasks.ts";
import { Rebalancer, type RebalancerOptions } from "./rebalance/rebalancer.ts";
import { ReplacedTasks } from "./replaced-tasks.ts";
import { findLeavingNodes, PlacementRules, selectFilters } from "./rules/placement-rules.ts";
import { findSharedNode } from "./shared-place.ts";
import { explainSuperseded } from "./superseded-tasks.ts";
import { countFailure } from "./task-failures.ts";
import { groupKey, type TaskGroup, uniqueKey } from "./task-group.ts";
import { listVolumePreferences } from "./volume-preferences.ts";
import { VolumeSet } from "./volume-set.ts";
import { withdrawVolume } from "./volume-writes.ts";
import { compareWaiting } from "./waiting-tasks.ts";

/**
 * A commit with this many new tasks suggests that more will follow. Scheduling then waits briefly to handle them in one
 * pass, since each pass examines every node. Smaller numbers are scheduled immediately, whereas SwarmKit always waits
 * 50 ms.
 */
const massTasksMin = 100;
const massWaitMs: Millis = 10;

export class Scheduler implements Component {
  readonly name = "scheduler";
  readonly #nodes = new NodeSet();
  readonly #volumes = new VolumeSet();
  /** Tasks that are waiting for their dependencies and are not being scheduled yet. */
  readonly #gate = new DependencyGate();
  readonly #holds = new RestoreHolds();
  readonly #leaving = new LeavingTasks();
  readonly #groups = new PendingGroups();
  readonly #preassigned = new PreassignedTasks();
  /** Pending tasks that may belong on one node. A task is also in a group while it may go elsewhere. */
  readonly #bound = new Set<string>();
  #isBoundDue = false;
  /** Valid for one pass. */
  #awaited: AwaitedNodes | undefined;
  readonly #replaced = new ReplacedTasks();
  readonly #rooms = new CanaryRooms();
  readonly #rules = new PlacementRules();
  /** The services whose tasks have been placed or stopped since the last pass. Empty in a swarm without rules. */
  readonly #shiftedIds = new Set<string>();
  /** Set when a moved directory's record or a label has changed, or a service or node in a swarm with rules. Any verdict may then differ. */
  #areRulesStale = false;
  /** Whether the last pass has filled its batch. Only a tick resumes it, because commits arrive many at a time. */
  #isCutShort = false;
  readonly #rebalancer: Rebalancer;
  #passAt: Millis | undefined;
  readonly #addresses: NodeAddresses;
  readonly #isPlan: boolean;

  constructor(addresses: NodeAddresses = unlimitedAddresses, options: RebalancerOptions = {}) {
    this.#rebalancer = new Rebalancer(options);
    this.#addresses = addresses;
    this.#isPlan = options.isPlan === true;
  }

  start(store: Batch, now: Millis, term: Term = { since: now, isFirst: false }): void {
    this.#gate.begin(store, term);
    this.#holds.refresh(store);
    this.#nodes.start(store.find("node", { by: "all" }), term.steady);
    this.#volumes.refresh(store.find("volume", { by: "all" }));
    for (const service of store.find("service", { by: "all" })) this.#rules.put(service.id, store);
    this.#rebalancer.start(store, now);
    const tasks = listInherited(store, term);
    for (const { id } of tasks) this.#leaving.note(id, store);
    // Whether a pending task is bound to one node depends on where the other tasks run.
    const rank = ({ status }: Task): number => Number(status.state === "PENDING");
    for (const task of tasks.toSorted((a, b) => rank(a) - rank(b))) this.#putTask(task, store, now);
    this.#letIn(store, now);
    this.#pass(store, now);
  }

  handle(commit: Commit, store: Batch, now: Millis): void {
    const waitingBefore = this.#groups.taskCount;
    for (const event of commit.events) this.#learn(event, store, now);
    if (this.#addresses.takeFreed()) this.#nodes.markAllChanged();
    this.#letIn(store, now);
    this.#rooms.review(store, this.#nodes);
    if (!this.#hasWork || this.#isCutShort) return;
    if (this.#groups.taskCount - waitingBefore < massTasksMin) this.#pass(store, now);
    else this.#passAt = earliest([this.#passAt, now + massWaitMs]);
  }

  tick(store: Batch, now: Millis): void {
    const isPassDue = this.#passAt !== undefined && now >= this.#passAt;
    if (this.#letIn(store, now) || isPassDue) this.#pass(store, now);
    const { explainAt } = this.#groups;
    if (explainAt !== undefined && now >= explainAt) this.#groups.explain(store, now);
    this.#rebalancer.tick(store, now, {
      nodes: this.#nodes,
      rules: this.#rules,
      filtersFor: (task) =>
        filtersFor(task, this.#volumes, this.#addresses).concat(
          directoryFilters(task, store),
          releaseFilters(task, store),
        ),
    });
  }

  nextDeadline(): Millis | undefined {
    return earliest([
      this.#passAt,
      this.#groups.explainAt,
      this.#gate.nextDeadline(),
      this.#rebalancer.nextDeadline(),
    ]);
  }

  get #hasWork(): boolean {
    if (this.#groups.hasUntried || this.#preassigned.hasUntried) return true;
    if (this.#areRulesStale || this.#shiftedIds.size > 0) return true;
    return this.#isBoundDue || this.#nodes.hasChanged || this.#volumes.hasChanged;
  }

  #learn(event: StoreEvent, store: Batch, now: Millis): void {
    const { id } = event.object;
    this.#gate.observe(event, store, now);
    this.#rebalancer.observe(event, now);
    this.#learnRules(event, store);
    for (const task of this.#leaving.observe(event, store)) this.#putTask(task, store, now);
    if (this.#holds.observe(event, store)) {
      for (const task of store.find("task", { by: "all" }))
        if (task.status.state === "PENDING") this.#putWaiting(task, store, now);
    }
    if (event.table === "node") {
      const node = store.get("node", id);
      if (node === undefined) this.#dropNode(id);
      else if (this.#nodes.put(node)) this.#putTasksOf(id, store, now);
    } else if (event.table === "task" && !isMereProgress(event)) {
      const task = store.get("task", id);
      if (task === undefined) this.#dropTask(id);
      else this.#putTask(task, store, now);
    } else if (event.table === "volume") {
      const volume = store.get("volume", id);
      if (volume === undefined) this.#volumes.delete(id);
      else this.#volumes.put(volume);
    } else if (event.table === "service" && event.kind === "update") {
      const hasBecomeStateful =
        tracksSlots(store, event.object.spec) && !tracksSlots(store, event.old.spec);
      if (hasBecomeStateful) this.#bindTasksOf(id, store);
      for (const task of store.find("task", { by: "service", serviceId: id }))
        if (task.status.state === "PENDING" && isWanted(task)) this.#putWaiting(task, store, now);
    }
    this.#isBoundDue ||= this.#bound.size > 0 && affectsOwnNodes(event);
    this.#preassigned.observe(event);
  }

  #learnRules(event: StoreEvent, store: Batch): void {
    const { id } = event.object;
    this.#areRulesStale ||= affectsDirectoryFilters(store, event) || affectsReleaseFilters(event);
    const wasEmpty = this.#rules.isEmpty;
    if (event.table === "service") this.#rules.put(id, store);
    if (wasEmpty && this.#rules.isEmpty) return;
    if (event.table === "task" && !isMereProgress(event))
      this.#shiftedIds.add(event.object.serviceId);
    this.#areRulesStale ||= event.table === "service" || event.table === "node";
    if (event.table !== "service" || !this.#rules.has(id) || this.#groups.taskCount === 0) return;
    // The service may just have got rules, and its replacements then need groups of their own.
    for (const task of store.find("task", { by: "service", serviceId: id })) {
      if (this.#groups.keyOf(task.id) === groupKey(task) && this.#isUnique(task, store)) {
        this.#groups.leave(task.id);
        this.#joinGroup(task, store);
      }
    }
  }

  /** Planned moves, drained members and moved directories have their own filters, and rules do not count replaced tasks. */
  #isUnique(task: Task, store: Batch): boolean {
    if (moveMarkerOf(task) === "planned" || drainedFrom(task) !== undefined) return true;
    if (directoryFilters(task, store).length > 0) return true;
    return this.#rules.has(task.serviceId) && findLeavingNodes(task, store).length > 0;
  }

  /** Returns the filters for a task that can go to only one node. */
  #filtersForOne(task: Task, store: Batch): readonly Filter[] {
    const fixed = filtersFor(task, this.#volumes, this.#addresses, findSharedNode(task, store));
    const own = [...fixed, ...directoryFilters(task, store), ...releaseFilters(task, store)];
    if (this.#rules.isEmpty) return own;
    const rules = this.#rules.build(task, { view: store, nodes: this.#nodes });
    return [...own, ...selectFilters(rules, false, findLeavingNodes(task, store))];
  }

  #bindTasksOf(serviceId: string, store: Batch): void {
    for (const { id } of store.find("task", { by: "service", serviceId })) {
      if (this.#groups.has(id)) this.#bound.add(id);
    }
  }

  #dropNode(id: string): void {
    this.#nodes.delete(id);
    this.#volumes.noteLostNode(id);
  }

  #putTasksOf(nodeId: string, store: Batch, now: Millis): void {
    for (const task of store.find("task", { by: "node", nodeId })) this.#putTask(task, store, now);
  }

  #putTask(task: Task, store: Batch, now: Millis): void {
    const { state } = task.status;
    this.#replaced.note(task, store);
    this.#rooms.note(task, store);
    if (isTerminal(state)) {
      const node = this.#dropTask(task.id);
      if (node !== undefined) countFailure(task, node, store, now);
    } else if (state === "PENDING") {
      this.#putWaiting(task, store, now);
    } else if (compareTaskStates(state, "PENDING") > 0) {
      this.#dropWaiting(task.id);
      this.#countTask(task);
    }
  }

  #countTask(task: Task): void {
    this.#nodes.putTask(task);
    this.#volumes.putTask(task);
  }

  #putWaiting(task: Task, store: Batch, now: Millis): void {
    if (!isWanted(task)) {
      this.#dropTask(task.id);
      if (task.desiredState === "SHUTDOWN") shutDownTask(task, store, now);
      return;
    }
    const hold = this.#holds.explain(store, task) ?? this.#leaving.explain(task, store);
    if (hold !== undefined) {
      this.#dropWaiting(task.id);
      describeFailure(task.id, hold, store, now);
      return;
    }
    if (this.#preassigned.has(task.id) || this.#groups.has(task.id)) return;
    if (!this.#bound.has(task.id) && !this.#gate.take(task, store)) this.#enqueue(task, store);
  }

  /** Queues the tasks whose dependencies are now ready. Returns true if there were any. */
  #letIn(store: Batch, now: Millis): boolean {
    const taskIds = this.#gate.review(store, now);
    for (const taskId of taskIds) {
      const task = store.get("task", taskId);
      if (task !== undefined) this.#enqueue(task, store);
    }
    return taskIds.length > 0;
  }

  #enqueue(task: Task, store: Batch): void {
    if (task.nodeId !== "") this.#preassigned.add(task);
    else if (mayHaveOwnNode(task, store) || this.#findFollowed(task, store) !== undefined) {
      this.#bound.add(task.id);
      this.#isBoundDue = true;
    } else this.#joinGroup(task, store);
  }

  #joinGroup(task: Task, store: Batch): void {
    const key = this.#isUnique(task, store) ? uniqueKey(task) : groupKey(task);
    this.#groups.join(task, key, () => filtersFor(task, this.#volumes, this.#addresses));
  }

  #dropTask(taskId: string): NodeInfo | undefined {
    this.#dropWaiting(taskId);
    this.#volumes.deleteTask(taskId);
    this.#replaced.forget(taskId);
    return this.#nodes.deleteTask(taskId);
  }

  #dropWaiting(taskId: string): void {
    this.#gate.drop(taskId);
    this.#preassigned.delete(taskId);
    this.#bound.delete(taskId);
    this.#groups.leave(taskId);
  }

  /** Tries new tasks on all nodes, and blocked tasks on the nodes that have changed. */
  #pass(store: Batch, now: Millis): void {
    this.#passAt = undefined;
    this.#awaited = undefined;
    const isWaitedFor = this.#groups.taskCount + this.#preassigned.size + this.#bound.size > 0;
    // Refresh first. A node whose removal is in flight has already had its tasks orphaned, so a new task there would hang.
    if (isWaitedFor) this.#nodes.refresh(store.find("node", { by: "all" }));
    this.#volumes.refresh(store.find("volume", { by: "all" }));
    const changed = this.#nodes.takeChanged();
    const volumes = this.#volumes.takeChanged();
    if (volumes.size > 0) this.#preassigned.retryForVolumes(store);
    if (this.#areRulesStale || this.#shiftedIds.size > 0) this.#preassigned.retryAll();
    this.#isBoundDue = false;
    const place = (isDue: Turn): void => {
      this.#tryPreassigned(isDue, changed, store, now);
      this.#tryBound(isDue, store, now);
      const groups = this.#groups.list().filter(({ sample }) => isDue(sample));
      for (const group of groups.sort((left, right) => compareWaiting(left.tasks, right.tasks))) {
        if (store.isFull) return;
        const isStale =
          this.#areRulesStale || group.isOutdatedBy(this.#shiftedIds, volumes.size > 0);
        if (!group.isBlocked || isStale || this.#groups.revise(group, changed, this.#nodes))
          this.#placeGroup(group, store, now);
      }
    };
    this.#rooms.placeInTurns(store, this.#nodes, place);
    this.#groups.markAllTried();
    // The commits of this pass's assignments mark their services again.
    this.#shiftedIds.clear();
    this.#isCutShort = store.isFull;
    // A pass that was cut short has consumed the changes, so the next one must try everything.
    this.#areRulesStale = this.#isCutShort;
    if (this.#isCutShort) this.#passAt = now;
    // Withdraw volumes last, so that a volume stays published if its next user is on the same node.
    for (const volumeId of volumes) withdrawVolume(volumeId, this.#volumes, store);
    this.#groups.explain(store, now);
  }

  #tryPreassigned(isDue: Turn, changed: ReadonlySet<string>, store: Batch, now: Millis): void {
    for (const task of this.#preassigned.takeDue(isDue, changed, store)) {
      const node = this.#nodes.get(task.nodeId);
      // If the node does not exist, the task waits until the node appears or the orchestrator removes the task.
      if (node === undefined) continue;
      const filters = this.#filtersForOne(task, store);
      const verdict = judge(filters, node);
      const doubt = this.#preassigned.checkData(task, store, this.#isPlan);
      const obstacle = verdict === undefined ? doubt : explainFailures(filters, [verdict]);
      if (obstacle === undefined) this.#assign(task, node, store, now);
      else describeFailure(task.id, obstacle, store, now);
    }
  }

  /** Runs before the groups are placed, so that no task goes elsewhere while its own node can take it. */
  #tryBound(isDue: Turn, store: Batch, now: Millis): void {
    for (const taskId of [...this.#bound]) {
      if (store.isFull) return;
      const task = store.get("task", taskId);
      if (task === undefined || !isDue(task)) continue;
      const decision = this.#chooseOwnNode(task, store, now);
      if (decision.kind === "anywhere") {
        if (!this.#groups.has(taskId)) this.#joinGroup(task, store);
        continue;
      }
      this.#groups.leave(taskId);
      if (decision.kind === "wait") {
        describeFailure(taskId, decision.reason, store, now);
        this.#passAt = earliest([this.#passAt, decision.until]);
      } else this.#assign(task, decision.node, store, now);
    }
  }

  #chooseOwnNode(task: Task, store: Batch, now: Millis): NodeDecision {
    const filters = this.#filtersForOne(task, store);
    const context = {
      failovers: this.#gate.failovers,
      now,
      awaited: this.#findAwaited(store),
      isPlan: this.#isPlan,
    };
    const decision = chooseOwnNode(task, store, this.#nodes, filters, context);
    // A task whose own copy is not being restored must not go to one that is.
    const site = decision.kind === "assign" ? decision.node.id : sharedSite;
    const hold = decision.kind === "wait" ? undefined : this.#holds.explainData(store, task, site);
    if (hold !== undefined) return { kind: "wait", reason: hold };
    const followed = decision.kind === "anywhere" ? this.#findFollowed(task, store) : undefined;
    return followed === undefined ? decision : chooseFollowedNode(task, followed, filters, now);
  }

  #findFollowed(task: Task, view: Batch): FollowedNode | undefined {
    return findFollowedNode(task, this.#rules, { view, nodes: this.#nodes });
  }

  #findAwaited(store: Batch): AwaitedNodes {
    this.#awaited ??= new AwaitedNodes(store);
    return this.#awaited;
  }

  #placeGroup(group: TaskGroup, store: Batch, now: Millis): void {
    const { sample } = group;
    if (sample.serviceId !== "" && store.get("service", sample.serviceId) === undefined) {
      this.#groups.drop(group);
      return;
    }
    group.setRules(this.#rules.build(sample, { view: store, nodes: this.#nodes }), store);
    const rejected = placeGroup(group, {
      view: store,
      now,
      nodes: [...this.#nodes.values()],
      replaced: this.#replaced.countByNode(sample.serviceId, store),
      preferred: [
        ...listVolumePreferences(sample, store),
        ...this.#findAwaited(store).avoid(sample),
      ],
      assign: (taskId, task, node) => {
        if (task !== undefined && this.#divertToOwnNode(task, store, now)) return false;
        const isAssigned = task !== undefined && this.#assign(task, node, store, now);
        if (!isAssigned) this.#dropWaiting(taskId);
        return isAssigned;
      },
    });
    if (group.tasks.size === 0 || store.isFull) return;
    group.block(rejected);
    this.#groups.markUnexplained(group);
  }

  /** Takes the task out of its group and returns true if it may no longer go to any node. */
  #divertToOwnNode(task: Task, store: Batch, now: Millis): boolean {
    // A slot's data can turn up while its task waits, as after the restore of a snapshot.
    const wasBound = this.#bound.has(task.id);
    if (!wasBound && !mayHaveOwnNode(task, store)) return false;
    this.#bound.add(task.id);
    // An earlier assignment of this pass may also have put the task's volumes on a node.
    if (this.#chooseOwnNode(task, store, now).kind === "anywhere") return false;
    this.#groups.leave(task.id);
    this.#isBoundDue = true;
    // The commit of that assignment starts the next pass. Without one, this pass may write nothing.
    if (!wasBound) this.#passAt = earliest([this.#passAt, now + massWaitMs]);
    return true;
  }

  /** Writes the assignment and updates the totals immediately. Returns false if the write was not applied. */
  #assign(task: Task, node: NodeInfo, store: Batch, now: Millis): boolean {
    // The store can be ahead of the commit that is being handled, and a service may have been removed while the task waited.
    const hold = explainSuperseded(task, store) ?? this.#leaving.explain(task, store);
    if (hold !== undefined) {
      this.#dropWaiting(task.id);
      describeFailure(task.id, hold, store, now);
      return false;
    }
    const choice = this.#volumes.choose(clusterMounts(task), node);
    // A move claims the volumes of its tasks when they have arrived.
    const isBound = this.#bound.has(task.id) && moveMarkerOf(task) !== "planned";
    const mayHaveData = isBound || (task.slot === 0 && task.jobIteration === undefined);
    const claims = mayHaveData ? claimVolumes(store, task, node.node) : undefined;
    const assigned =
      choice.ok && assignTask(task, { node, volumes: choice.attachments, claims }, store, now);
    if (!assigned) return false;
    this.#dropWaiting(task.id);
    this.#countTask(assigned);
    if (!this.#rules.isEmpty) this.#shiftedIds.add(task.serviceId);
    this.#addresses.attach(assigned, store);
    return true;
  }
}
