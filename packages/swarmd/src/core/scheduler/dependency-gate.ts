// Holds back the tasks of services whose dependencies are not ready. Only services with held tasks cost anything: their
// dependencies are indexed, and a change to one triggers a new evaluation.
import type { Task } from "@swarmkit/proto/types";
import { findServiceOf, inForce } from "@swarmkit/spec/in-force";
import { readLabel } from "@swarmkit/spec/labels";
import { dependenciesLabel, formatAwaited } from "@swarmkit/spec/stack";
import { toMs } from "@swarmkit/spec/text";
import { addTo, removeFrom } from "../lib/keyed.ts";
import { earliest, type Millis } from "../lib/time.ts";
import { DependencyGraph } from "../model/dependency-graph.ts";
import type { Term } from "../store/component.ts";
import type { Batch, ReadView, StoreEvent } from "../store/types.ts";
import { describeFailure } from "./decisions.ts";
import { Failovers } from "./failovers.ts";
import { type CountsFrom, judgeStart, type StartContext } from "./start-conditions.ts";

/**
 * How long to distrust a node's stored task statuses after it reconnects or the leader changes. If all hosts were
 * powered off, none of those tasks is still running. The node reports that as soon as it has a session, or at most a
 * second later if its engine has not responded yet.
 */
export const nodeStatusWaitMs: Millis = 2000;

interface HeldService {
  /** In arrival order. */
  readonly taskIds: Set<string>;
  /** Tasks whose status does not show the reason yet. */
  readonly newcomers: Set<string>;
  reason: string;
  opensAt: Millis;
  followedIds: readonly string[];
}

export class DependencyGate {
  /** Keyed by service ID. */
  readonly #held = new Map<string, HeldService>();
  readonly #serviceOf = new Map<string, string>();
  /** For each service, the held services to reevaluate when one of its tasks changes. */
  readonly #followers = new Map<string, Set<string>>();
  readonly #unjudged = new Set<string>();
  readonly failovers: Failovers = new Failovers();
  #begunAt: Millis = Number.NEGATIVE_INFINITY;

  /** Called when leadership starts. Earlier status reports are treated as possibly stale. */
  begin(view: ReadView, term: Term): void {
    this.#begunAt = term.since;
    this.failovers.begin(view, term);
  }

  /** Holds a task until `review` releases it. Returns false if its service has no dependencies. */
  take(task: Task, view: ReadView): boolean {
    const { id, serviceId } = task;
    const labels = findServiceOf(view, task)?.spec.annotations.labels;
    if (readLabel(labels, dependenciesLabel) === undefined) return false;
    if (this.#serviceOf.has(id)) return true;
    const held = this.#held.get(serviceId) ?? {
      taskIds: new Set(),
      newcomers: new Set(),
      reason: "",
      opensAt: Number.POSITIVE_INFINITY,
      followedIds: [],
    };
    this.#held.set(serviceId, held);
    held.taskIds.add(id);
    held.newcomers.add(id);
    this.#serviceOf.set(id, serviceId);
    this.#unjudged.add(serviceId);
    return true;
  }

  drop(taskId: string): void {
    const serviceId = this.#serviceOf.get(taskId);
    if (serviceId === undefined) return;
    this.#serviceOf.delete(taskId);
    const held = this.#held.get(serviceId);
    held?.taskIds.delete(taskId);
    held?.newcomers.delete(taskId);
    if (held?.taskIds.size === 0) this.#forget(serviceId, held);
  }

  /** Marks the held services that the event may affect. */
  observe(event: StoreEvent, view: ReadView, now: Millis): void {
    const { table, object } = event;
    if (table === "node") this.failovers.observe(event, view, this.#countsFrom(view, now), now);
    if (this.#held.size === 0) return;
    if (table === "task") {
      for (const id of this.#followers.get(object.serviceId) ?? []) this.#unjudged.add(id);
    } else if (table === "service" || table === "node") {
      // These events are rare, and may create a dependency that did not exist before.
      for (const id of this.#held.keys()) this.#unjudged.add(id);
    }
  }

  /** Returns the tasks that may start, and updates the status of the others with what they are waiting for. */
  review(store: Batch, now: Millis): readonly string[] {
    if (this.#held.size === 0) return [];
    for (const [id, { opensAt }] of this.#held) if (opensAt <= now) this.#unjudged.add(id);
    const graph = new DependencyGraph(store);
    const context = { view: store, graph, countsFrom: this.#countsFrom(store, now), now };
    const released: string[] = [];
    for (const serviceId of this.#unjudged) {
      const held = this.#held.get(serviceId);
      if (held !== undefined) released.push(...this.#judge(serviceId, held, store, context));
    }
    this.#unjudged.clear();
    return released;
  }

  /** When a reconnected node's task statuses become trusted, or a failover stops waiting for a late node. */
  nextDeadline(): Millis | undefined {
    if (this.#held.size === 0) return undefined;
    const times = [...this.#held.values()].map(({ opensAt }) => opensAt);
    return earliest(times.filter(Number.isFinite));
  }

  #judge(
    serviceId: string,
    held: HeldService,
    store: Batch,
    context: StartContext,
  ): readonly string[] {
    const service = store.get("service", serviceId);
    const { now } = context;
    const verdict = service && judgeStart(inForce(store, service), context);
    let opensAt = verdict?.opensAt ?? now;
    // One failover releases all of the service's tasks, as it would once it is running.
    for (const taskId of held.taskIds) {
      if (opensAt <= now) break;
      const task = store.get("task", taskId);
      if (task !== undefined) opensAt = Math.min(opensAt, this.failovers.opensAt(task, store));
    }
    // Release the tasks of a removed service, which are about to be deleted.
    if (verdict === undefined || opensAt <= now) {
      this.#forget(serviceId, held);
      for (const taskId of held.taskIds) this.#serviceOf.delete(taskId);
      return [...held.taskIds];
    }
    held.opensAt = opensAt;
    this.#follow(serviceId, held, verdict.followedIds);
    const reason = formatAwaited(verdict.awaited);
    const untold = reason === held.reason ? held.newcomers : held.taskIds;
    for (const taskId of untold) describeFailure(taskId, reason, store, now);
    held.reason = reason;
    held.newcomers.clear();
    return [];
  }

  #countsFrom(view: ReadView, now: Millis): CountsFrom {
    return ({ nodeId, status }) => {
      const node = view.get("node", nodeId);
      if (node?.status.state !== "READY") return Number.POSITIVE_INFINITY;
      const { updatedAt } = node.meta;
      const changedAt = toMs(updatedAt);
      // The previous leader's clock may have been ahead.
      const heardAt = Math.max(this.#begunAt, changedAt > now ? 0 : changedAt);
      const toldAt = toMs(status.appliedAt);
      return toldAt >= heardAt && toldAt <= now ? toldAt : heardAt + nodeStatusWaitMs;
    };
  }

  #follow(serviceId: string, held: HeldService, followedIds: readonly string[]): void {
    this.#unfollow(serviceId, held);
    held.followedIds = followedIds;
    for (const id of followedIds) addTo(this.#followers, id, serviceId);
  }

  #unfollow(serviceId: string, { followedIds }: HeldService): void {
    for (const id of followedIds) removeFrom(this.#followers, id, serviceId);
  }

  #forget(serviceId: string, held: HeldService): void {
    this.#held.delete(serviceId);
    this.#unjudged.delete(serviceId);
    this.#unfollow(serviceId, held);
  }
}
