// Predicts what changes do to the tasks, by running a leader's own components on a copy of the store in virtual time.
// The work is a generator, so that the caller decides when to pause and when to give up.

import type { PlanChangesResponse, PlannedTask, Task } from "@swarmkit/proto/types";
import {
  isJob,
  isOnNode,
  isUpdatePaused,
  isUpdateUnderWay,
  meetsConstraints,
} from "@swarmkit/spec";
import { takesTasks } from "@swarmkit/spec/fitness";
import { parseReasons, rebalanceRecords } from "@swarmkit/spec/placement";
import { adviseOnFeatures, meetsOwnConstraints } from "@swarmkit/spec/problems";
import { createTaskComponents } from "../leader/components.ts";
import type { IdSource } from "../lib/ids.ts";
import { type Outcome, refuse } from "../lib/outcome.ts";
import { earliest, type Millis } from "../lib/time.ts";
import { hostOf } from "../model/engine-support.ts";
import { findRecord } from "../records/records.ts";
import { nodeStatusWaitMs } from "../scheduler/dependency-gate.ts";
import { formatAmounts } from "../scheduler/filters.ts";
import { NodeInfo } from "../scheduler/node-info.ts";
import { findRebalanceObstacle } from "../scheduler/rebalance/rebalances.ts";
import { type Component, listInherited } from "../store/component.ts";
import type { MemoryStore, StoreFork } from "../store/memory-store.ts";
import type { SteadyServices } from "../store/steady-services.ts";
import type { TaskSummary } from "../store/task-totals.ts";
import type { Batch, Commit, Proposal, ReadView, WriteTransaction } from "../store/types.ts";
import { findSteadyServices } from "./find-steady.ts";
import { IdealNodes } from "./ideal-nodes.ts";
import { type TaskChange, TaskChanges } from "./task-changes.ts";

/** A plan ends when nothing has happened for this long, which covers update delays and automatic promotions. */
const idleMsMax: Millis = 24 * 3_600_000;
/** Shorter than an update waits for a node, so that the plan shows the task that finds none and not the rollback. */
const blockedMsMax: Millis = 9 * 60_000;

export interface PlannerOptions {
  readonly ids: IdSource;
  readonly now: Millis;
  /** The services whose waiting tasks are listed even if they wait already. */
  readonly serviceIds: readonly string[];
  /** Assumes that the jobs that are already running will complete. */
  readonly finishesJobs?: boolean;
  /** Receives each commit of the plan. */
  readonly observe?: (commit: Commit) => void;
}

export class Planner {
  readonly #store: MemoryStore;
  readonly #before: ReadView;
  readonly #components: readonly Component[];
  readonly #changes: TaskChanges;
  readonly #summary: TaskSummary | undefined;
  readonly #observe: PlannerOptions["observe"];
  #steady: SteadyServices | undefined;
  #queue: Proposal[] = [];
  #nextIndex: number;
  #now: Millis;
  #changedAt: Millis;
  /** The services that the requests change. Undefined once one changes a node, which concerns them all. */
  #subjectIds: Set<string> | undefined;

  constructor({ nextIndex, store, summary }: StoreFork, options: PlannerOptions) {
    const { finishesJobs = false, ids, now, serviceIds } = options;
    this.#observe = options.observe;
    this.#store = store;
    this.#summary = summary;
    this.#before = store.view();
    this.#changes = new TaskChanges(this.#before, serviceIds);
    // The time of day stands still, so that no cron job becomes due.
    this.#components = [
      ...createTaskComponents({ ids, wallNow: () => now, isPlan: true }),
      new IdealNodes(finishesJobs),
    ];
    this.#subjectIds = new Set(serviceIds);
    this.#nextIndex = nextIndex;
    this.#now = now;
    this.#changedAt = now;
  }

  get now(): Millis {
    return this.#now;
  }

  get view(): ReadView {
    return this.#store.view();
  }

  /** The components start in the past, because the running leader no longer doubts the stored task statuses. */
  *start(): Generator<void> {
    this.#steady = this.#summary && (yield* findSteadyServices(this.#before, this.#summary));
    const term = { since: this.#now - nodeStatusWaitMs, isFirst: false, steady: this.#steady };
    for (const component of this.#components) {
      // A new leader checks every node at once, whereas the running one checks a node only when it changes.
      if (component.name === "constraint-enforcer") continue;
      this.#batch((store) => component.start(store, term.since, term));
      yield;
    }
    yield* this.#commitAll();
  }

  /** Applies one request. `subjectIds` are the services that it concerns. */
  *apply(
    request: (tx: WriteTransaction) => Outcome<unknown>,
    subjectIds: readonly string[] | "all",
  ): Generator<void, Outcome<unknown>> {
    if (subjectIds === "all") this.#subjectIds = undefined;
    else for (const id of subjectIds) this.#subjectIds?.add(id);
    const done = this.#store.transact(
      { index: this.#nextIndex, now: this.#now },
      request,
      ({ ok }) => ok,
    );
    if (!done.ok) return refuse("invalid-argument", done.message);
    if (done.proposal !== undefined) this.#enqueue([done.proposal]);
    yield* this.#commitAll();
    return done.value;
  }

  /** Lets time pass until nothing more happens, for at most `spanMs`. */
  *run(spanMs: Millis = Number.POSITIVE_INFINITY): Generator<void> {
    const until = this.#now + spanMs;
    for (;;) {
      const next = earliest(this.#components.map((component) => component.nextDeadline()));
      if (
        next === undefined ||
        next > until ||
        next - this.#changedAt > (this.#changes.hasWaiting ? blockedMsMax : idleMsMax)
      )
        return;
      this.#now = Math.max(this.#now, next);
      for (const component of this.#components) {
        if ((component.nextDeadline() ?? Number.POSITIVE_INFINITY) > this.#now) continue;
        this.#batch((store) => component.tick(store, this.#now));
        yield;
      }
      yield* this.#commitAll();
    }
  }

  /** `partial` says that `run` was abandoned, in which case a task without a node may still get one. */
  *describe(
    partial: boolean,
    rebalancedIds: readonly string[],
  ): Generator<void, Omit<PlanChangesResponse, "findings" | "isReviewed">> {
    const view = this.#store.view();
    const { counts, listed } = yield* this.#changes.summarize(
      view,
      (change) =>
        this.#isSubject(change.serviceId) &&
        !(partial && change.action === "WAIT" && change.reason === ""),
    );
    const tasks = yield* addShortfalls(listed, view, this.#steady);
    const subjects = [...(this.#subjectIds ?? [])].flatMap((id) => view.get("service", id) ?? []);
    const skipped = rebalancedIds.flatMap((id) => {
      const service = this.#before.get("service", id);
      const reason =
        service &&
        (findRebalanceObstacle(service, this.#before) ??
          findRecord(view, rebalanceRecords, id)?.reason);
      return service && reason ? [[service.spec.annotations.name, reason] as const] : [];
    });
    const heldServices = subjects.filter(isUpdatePaused).map(({ spec }) => spec.annotations.name);
    return { tasks, counts, heldServices, skippedServices: Object.fromEntries(skipped), partial };
  }

  /** Leaves out what other services would do anyway. Their waiting tasks count, because the change may make room. */
  #isSubject(serviceId: string): boolean {
    const service = this.#before.get("service", serviceId);
    if (service === undefined || this.#subjectIds === undefined || this.#subjectIds.has(serviceId))
      return true;
    const isRebalancing =
      findRecord(this.#before, rebalanceRecords, serviceId)?.state === "running";
    return !(isRebalancing || isJob(service.spec) || isUpdateUnderWay(service));
  }

  *#commitAll(): Generator<void> {
    while (this.#queue.length > 0) {
      const proposals = this.#queue;
      this.#queue = [];
      for (const proposal of proposals) {
        const commit = this.#store.commit(proposal);
        this.#changes.observe(commit, this.#store.view());
        this.#observe?.(commit);
        this.#changedAt = this.#now;
        for (const component of this.#components) {
          this.#batch((store) => component.handle(commit, store, this.#now));
          yield;
        }
      }
    }
  }

  #batch(run: (store: Batch) => void): void {
    this.#enqueue(this.#store.batch({ nextIndex: this.#nextIndex, now: this.#now }, run));
  }

  #enqueue(proposals: readonly Proposal[]): void {
    this.#nextIndex += proposals.length;
    for (const proposal of proposals) {
      this.#queue.push(proposal);
      for (const { task } of proposal.actions) if (task) this.#steady?.exclude(task.serviceId);
    }
  }
}

/** The waiting tasks of a service are alike, unless each is tied to its own node. */
function* addShortfalls(
  changes: readonly TaskChange[],
  view: ReadView,
  steady: SteadyServices | undefined,
): Generator<void, readonly PlannedTask[]> {
  const known = new Map<string, string>();
  const tasks: PlannedTask[] = [];
  let nodes: readonly NodeInfo[] | undefined;
  for (const { serviceId, waiting, ...task } of changes) {
    const key = `${serviceId} ${waiting?.nodeId}`;
    if (waiting !== undefined && !known.has(key)) {
      const codes = parseReasons(waiting.status.err).map(({ code }) => code);
      const lacksRoom = codes.includes("resources");
      if (lacksRoom) nodes ??= yield* listOpenNodes(view, steady);
      known.set(key, lacksRoom && nodes ? findShortfall(waiting, nodes) : "");
      if (!lacksRoom && codes.includes("constraints"))
        known.set(key, findLackedFeature(waiting, view));
      yield;
    }
    tasks.push({ ...task, shortfall: (waiting && known.get(key)) ?? "" });
  }
  return tasks;
}

/** A permission is a constraint that the user has not written. */
function findLackedFeature({ nodeId, spec }: Task, view: ReadView): string {
  const candidates = view
    .find("node", { by: "all" })
    .filter((node) => [node.id, ""].includes(nodeId) && meetsOwnConstraints(spec, node));
  if (candidates.some((node) => meetsConstraints(spec, node))) return "";
  const advice = adviseOnFeatures(spec, candidates);
  return advice === undefined
    ? ""
    : `the service needs a permission or feature that no node has; ${advice}`;
}

function* listOpenNodes(
  view: ReadView,
  steady: SteadyServices | undefined,
): Generator<void, readonly NodeInfo[]> {
  const open = view.find("node", { by: "all" }).filter((node) => takesTasks(node));
  const nodes = new Map(open.map((node) => [node.id, new NodeInfo(node)]));
  for (const [id, info] of nodes) info.assume(steady?.loadOn(id));
  for (const task of listInherited(view, { steady })) {
    if (isOnNode(task)) nodes.get(task.nodeId)?.put(task);
    yield;
  }
  return [...nodes.values()];
}

/**
 * Says by how much a task misses the node that comes closest to having room for it. Returns an empty string unless the
 * task lacks CPUs or memory.
 */
function findShortfall(task: Task, nodes: readonly NodeInfo[]): string {
  const { memoryBytes = 0, nanoCpus = 0 } = task.spec.resources?.reservations ?? {};
  let best = { share: Number.POSITIVE_INFINITY, text: "" };
  for (const info of nodes) {
    const { node } = info;
    if (![node.id, ""].includes(task.nodeId) || !meetsConstraints(task.spec, node)) continue;
    const cpus = Math.max(0, nanoCpus - info.nanoCpusAvailable);
    const memory = Math.max(0, memoryBytes - info.memoryBytesAvailable);
    const share = cpus / (nanoCpus || 1) + memory / (memoryBytes || 1);
    if (share > 0 && share < best.share)
      best = {
        share,
        text: `${hostOf(node)} comes closest, and lacks ${formatAmounts(cpus, memory).join(" and ")}`,
      };
  }
  return best.text;
}
