// Decides which slots of an update may begin within the availability budget, and says what the others wait for.
import type { Service, Task } from "@swarmkit/proto/types";
import { isWanted } from "@swarmkit/spec";
import type { BudgetWait } from "@swarmkit/spec/budget-wait";
import { isClusterMember } from "@swarmkit/spec/clusters";
import { isUnhealthy } from "@swarmkit/spec/health";
import { toMs } from "@swarmkit/spec/text";
import { earliest, type Millis } from "../../lib/time.ts";
import { statusTime } from "../../model/task-time.ts";
import type { ReadView } from "../../store/types.ts";
import { Budget } from "../budget.ts";
import { isTaskDirtyIn } from "../dirty-slots.ts";
import { findInstanceTasks } from "../instance.ts";
import { findSpared, isPulling } from "../restart/pull-first.ts";
import { takesTraffic } from "../task-health.ts";
import { isPlaced } from "./task-places.ts";
import { stopsFirst, type UpdatePlan } from "./update-plan.ts";
import type { Slot, UpdateSlots } from "./update-slots.ts";

/** For a replaced member to start, and for its peers to regain their quorum. */
const quorumMs: Millis = 60_000;

interface World {
  readonly store: ReadView;
  readonly service: Service;
  readonly now: Millis;
}

export class BudgetGate {
  /** When to ask the budget without waiting for a change. */
  dueAt: Millis | undefined;
  /** What the last admission has left waiting. */
  wait: BudgetWait | undefined;
  /** The slots whose new tasks cannot go on until their old tasks stop. */
  readonly stalled: Set<Slot> = new Set();
  readonly #slots: UpdateSlots;
  readonly #plan: UpdatePlan;
  #hasSearched = false;

  constructor(slots: UpdateSlots, plan: UpdatePlan) {
    this.#slots = slots;
    this.#plan = plan;
  }

  get isAsking(): boolean {
    return this.#slots.hasQueued || this.stalled.size > 0 || this.wait !== undefined;
  }

  /** Called whenever the update has advanced. */
  request(now: Millis): void {
    if (this.#slots.hasQueued && this.#hasRoom) this.dueAt = now;
  }

  /** Called when the caller abandons an admission, which then starts over in the next tick. */
  postpone(now: Millis): void {
    this.dueAt = now;
    this.#hasSearched = false;
  }

  /**
   * Yields the slots to begin, each of which the caller must begin before it takes the next. Replicas that are down go
   * first and all at once: that costs nothing, and the new version may need several peers to become healthy.
   */
  *admit(world: World, isRecheck: boolean): Generator<Slot> {
    const { store, service, now } = world;
    // The search reads the whole queue, so it is not repeated for every slot of a large update.
    let sparedUntil: Millis | undefined;
    const isSpared = (slot: Slot): boolean => {
      const until = findSparedUntil(world, slot);
      sparedUntil = earliest([sparedUntil, until]);
      return until !== undefined;
    };
    if (isRecheck || !this.#hasSearched)
      for (const slot of this.#slots.listQueued())
        if (listServing(store, slot).length === 0 && !isSpared(slot)) yield slot;
    this.#hasSearched = sparedUntil === undefined;
    let budget: Budget | undefined;
    let refused: Task | undefined;
    const isStopFirst = stopsFirst(store, service, this.#plan);
    for (const slot of this.#slots.listQueued()) {
      if (!this.#hasRoom) break;
      if (isSpared(slot)) continue;
      const cost = isStopFirst ? findCost(world, slot) : undefined;
      if (cost !== undefined) budget ??= new Budget(store, service, now);
      if (cost === undefined || budget?.take(cost)) yield slot;
      else refused ??= cost;
    }
    if (!this.#hasRoom) refused = undefined;
    for (const task of [...this.stalled].flatMap((slot) => findCost(world, slot) ?? [])) {
      budget ??= new Budget(store, service, now);
      if (!budget.allowsStop(task)) refused ??= task;
    }
    this.dueAt = earliest([sparedUntil, refused && budget?.changesAt]);
    this.wait = refused && budget?.explain(refused);
  }

  /** Whether a start-first slot may stop its old task after all, to make room for the new one. */
  mayMakeRoom(world: World, slot: Slot): boolean {
    const cost = findCost(world, slot);
    return cost === undefined || new Budget(world.store, world.service, world.now).allowsStop(cost);
  }

  /**
   * Returns when the new task last had to wait for something else than its own version. The time comes from the store
   * where it can, so that it survives a leader change.
   */
  findHeldAt({ store, service, now }: World, slot: Slot, task: Task): Millis {
    const spared = findSpared(store, task, slot.instance);
    if (spared.length > 0 && !isPulling(store, task, spared)) this.stalled.add(slot);
    // A replica on a lost node must not fail the update that is waiting for it, which may be a peer's.
    const isAwaited = slot.state.name === "waiting" && (isClusterMember(service) || this.isAsking);
    if (isAwaited || this.stalled.has(slot)) return now;
    const times = findInstanceTasks(store, slot.instance)
      .filter((it) => (it.id === task.id ? isPlaced(it) : !isWanted(it)))
      .map(({ meta }) => toMs(meta.updatedAt));
    return Math.min(now, Math.max(0, ...times));
  }

  get #hasRoom(): boolean {
    return this.#slots.inWorkCount < this.#plan.parallelism;
  }
}

function listServing(view: ReadView, { instance }: Slot): readonly Task[] {
  return findInstanceTasks(view, instance).filter((task) => takesTraffic(view, task));
}

/**
 * A member that has turned unhealthy during the update may only lack the peer that is being replaced, if another host has
 * failed meanwhile. Replacing it too would leave no member with the old version, or with the data in memory.
 */
function findSparedUntil({ store, service, now }: World, { instance }: Slot): Millis | undefined {
  if (!isClusterMember(service)) return undefined;
  const task = findInstanceTasks(store, instance).find(
    (it) => isWanted(it) && isUnhealthy(it.status),
  );
  const since = task === undefined ? 0 : statusTime(task);
  const isNew = since >= toMs(service.updateStatus?.startedAt) && since <= now;
  return isNew && now < since + quorumMs ? since + quorumMs : undefined;
}

/** Returns the task whose stop would take the replica down. A rollback often finds the restored version still serving. */
function findCost({ store, service }: World, slot: Slot): Task | undefined {
  const serving = listServing(store, slot);
  return serving.every((task) => isTaskDirtyIn(store, service, task)) ? serving[0] : undefined;
}
