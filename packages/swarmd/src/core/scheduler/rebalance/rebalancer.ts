// Runs the requested rebalances in rounds. It only chooses the moves; the mover carries them out within each service's
// budget. All rebalances end together, because one service's move can make another's worthwhile.
import type { Service, Task } from "@swarmkit/proto/types";
import { isWanted, replicasOf } from "@swarmkit/spec";
import { isUnrouted } from "@swarmkit/spec/health";
import { moveRecords } from "@swarmkit/spec/local-data";
import { type RebalanceRecord, rebalanceRecords } from "@swarmkit/spec/placement";
import { earliest, type Millis } from "../../lib/time.ts";
import {
  changedKey,
  findRecord,
  listRecords,
  putRecord,
  removeRecord,
} from "../../records/records.ts";
import type { Batch, StoreEvent } from "../../store/types.ts";
import { AutoRebalance } from "./auto-rebalance.ts";
import { countMisplaced, type Placement } from "./find-move.ts";
import { concludeRound, requestMoves, roundMsMax } from "./follow-moves.ts";
import { findRebalanceObstacle, omitTied } from "./rebalances.ts";
import { Round } from "./round.ts";

/** Nodes and tasks examined in one step. A search of a large swarm takes several, so that the leader stays responsive. */
const stepWorkMax = 100_000;
/** Lets the commits that are in flight arrive, so that a round is chosen from the state that they produce. */
const stepPauseMs: Millis = 10;
const reconnectPauseMs: Millis = 1000;
const reconnectMsMax: Millis = 30_000;

interface Rebalance {
  readonly service: Service;
  readonly record: RebalanceRecord;
}

export interface RebalancerOptions {
  /** A plan shows only what its own changes cause, and cannot ask the nodes anything. */
  readonly isPlan?: boolean;
}

export class Rebalancer {
  readonly #auto: AutoRebalance | undefined;
  /** The services that have a record, running or not. */
  readonly #recordedIds = new Set<string>();
  /** Those to look at in the next step. */
  readonly #activeIds = new Set<string>();
  /** How far the search has come without finding a move. It covers all services twice: see `evensTotals`. */
  #position = 0;
  #startedAt: Millis = 0;
  #stepAt: Millis | undefined;
  #overdueAt: Millis | undefined;

  constructor({ isPlan = false }: RebalancerOptions) {
    this.#auto = isPlan ? undefined : new AutoRebalance();
  }

  start(store: Batch, now: Millis): void {
    this.#startedAt = now;
    this.#auto?.start(store, now);
    for (const id of listRecords(store, rebalanceRecords).keys()) this.#activate(id, now);
  }

  observe(event: StoreEvent, now: Millis): void {
    this.#auto?.observe(event, now);
    const id =
      event.table === "service" && this.#recordedIds.has(event.object.id)
        ? event.object.id
        : changedKey(event, rebalanceRecords);
    if (id !== undefined) this.#activate(id, now);
    else if (this.#activeIds.size === 0) return;
    const isMoveNews =
      event.table === "task"
        ? this.#activeIds.has(event.object.serviceId)
        : event.table === "node" || changedKey(event, moveRecords) !== undefined;
    if (isMoveNews) this.#stepAt ??= now + stepPauseMs;
  }

  tick(store: Batch, now: Millis, placement: Placement): void {
    this.#auto?.tick(store, now);
    if ((earliest([this.#stepAt, this.#overdueAt]) ?? Number.POSITIVE_INFINITY) > now) return;
    this.#stepAt = undefined;
    const running = this.#conclude(store, now);
    const moving = running.filter(({ record }) => record.slots !== "");
    this.#overdueAt = earliest(moving.map(({ record }) => record.since + roundMsMax));
    if (running.length === 0 || moving.length > 0) return;
    // After a leader change, the nodes that reconnect first would seem to be the only suitable ones.
    const isReconnecting = [...placement.nodes.values()].some(
      ({ node }) => node.status.state === "UNKNOWN",
    );
    if (isReconnecting && now < this.#startedAt + reconnectMsMax)
      this.#stepAt = now + reconnectPauseMs;
    else this.#search(running, store, now, placement);
  }

  nextDeadline(): Millis | undefined {
    return earliest([this.#stepAt, this.#overdueAt, this.#auto?.nextDeadline()]);
  }

  #activate(id: string, now: Millis): void {
    if (!this.#activeIds.has(id)) this.#position = 0;
    this.#recordedIds.add(id);
    this.#activeIds.add(id);
    this.#stepAt ??= now + stepPauseMs;
  }

  /** Ends the rounds that are over. Returns the running rebalances by service name, which a plan knows in advance. */
  #conclude(store: Batch, now: Millis): readonly Rebalance[] {
    const running: Rebalance[] = [];
    for (const id of this.#activeIds) {
      const [service, old] = [store.get("service", id), findRecord(store, rebalanceRecords, id)];
      if (service === undefined || old === undefined) {
        store.update((transaction) => removeRecord(transaction, rebalanceRecords, id));
        this.#recordedIds.delete(id);
      }
      const record =
        service &&
        old &&
        (old.slots === "" ? old : (concludeRound(store, service, old, now) ?? old));
      if (record !== undefined && record !== old) write(store, id, record);
      if (service !== undefined && record?.state === "running") running.push({ service, record });
      else this.#activeIds.delete(id);
    }
    return running.sort((left, right) =>
      left.service.spec.annotations.name < right.service.spec.annotations.name ? -1 : 1,
    );
  }

  #search(running: readonly Rebalance[], store: Batch, now: Millis, placement: Placement): void {
    const round = new Round(placement);
    const end = 2 * running.length;
    for (
      let work = 0;
      this.#position < end && work < stepWorkMax && !round.isFull;
      this.#position += 1
    ) {
      const evensTotals = this.#position >= running.length;
      // A move that improves a service's own spread changes the totals too, so all of those come first.
      if (this.#position === running.length && round.moves.length > 0) break;
      const rebalance = running[this.#position % running.length];
      const tasks = rebalance && findMovable(store, rebalance);
      if (rebalance === undefined || !Array.isArray(tasks)) continue;
      const { record, service } = rebalance;
      const mayReceive = ({ id }: { readonly id: string }): boolean =>
        !record.isAutomatic || this.#auto?.isSettled(id) !== false;
      round.extend(
        { view: store, now, service, tasks, evensTotals, mayReceive },
        record.isAutomatic,
      );
      work += store.count("node") + tasks.length;
    }
    round.undo();
    if (round.moves.length === 0 && this.#position < end) {
      this.#stepAt = now + stepPauseMs;
      return;
    }
    this.#position = 0;
    for (const rebalance of running) {
      const moves = round.moves.filter(({ task }) => task.serviceId === rebalance.service.id);
      if (moves.length > 0) requestMoves(store, rebalance.service, rebalance.record, moves, now);
      else if (round.moves.length === 0) finish(store, rebalance, placement);
    }
  }
}

/** Returns the tasks by slot, or why none of them may move. */
function findMovable(store: Batch, { record, service }: Rebalance): Task[] | string {
  // A task that has just moved counts as tied until its node has reported the share.
  const obstacle = findRebalanceObstacle(service, store, record.movesCount > 0);
  if (obstacle !== undefined) return obstacle;
  // Other changes to the swarm could otherwise keep a rebalance going forever.
  if (record.movesCount >= 3 * replicasOf(service) && record.movesCount > 0)
    return "its tasks have been moved three times over";
  const tasks = store.find("task", { by: "service", serviceId: service.id }).filter(isWanted);
  // A task without a node takes nothing from the availability budget.
  const placed = tasks.filter(({ nodeId }) => nodeId !== "");
  if (placed.some(isUnrouted)) return "some of its tasks are unhealthy";
  const isSteady =
    new Set(tasks.map(({ slot }) => slot)).size === tasks.length &&
    placed.every(({ status }) => status.state === "RUNNING");
  return isSteady
    ? omitTied(store, service, placed).sort((left, right) => left.slot - right.slot)
    : "some of its tasks are starting or being replaced";
}

function finish(store: Batch, rebalance: Rebalance, placement: Placement): void {
  const { record, service } = rebalance;
  const movable = findMovable(store, rebalance);
  if (typeof movable === "string") {
    write(store, service.id, { ...record, state: "skipped", reason: movable });
    return;
  }
  const count = countMisplaced({ view: store, service, tasks: movable }, placement);
  const reason = `no node can take the ${count === 1 ? "task that breaks" : `${count} tasks that break`} a hard rule or the zone limit`;
  write(
    store,
    service.id,
    count === 0 ? { ...record, state: "done" } : { ...record, state: "failed", reason },
  );
}

function write(store: Batch, serviceId: string, record: RebalanceRecord): void {
  store.update((transaction) => putRecord(transaction, rebalanceRecords, serviceId, record));
}
