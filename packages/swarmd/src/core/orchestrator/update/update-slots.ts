// Tracks the state of each slot in one update:
//
//   queued → replacing (until the new task runs, terminates or times out) → pausing (the delay) → done
//        └─► waiting ─┘
//
// A slot that is already up to date when it is reached goes straight from queued to done. A slot that freed no capacity
// is waiting until its new task is scheduled. It does not count toward parallelism, because it does not reduce
// availability any further.
import { assert } from "../../lib/assert.ts";
import { DeadlineQueue } from "../../lib/deadline-queue.ts";
import type { Millis } from "../../lib/time.ts";
import { type Instance, instanceKey } from "../instance.ts";

export type SlotState =
  | { readonly name: "queued" }
  /** The new task is unscheduled, and so was its predecessor. */
  | { readonly name: "waiting"; readonly taskId: string }
  /** Waiting for this task to be running. */
  | { readonly name: "replacing"; readonly taskId: string }
  | { readonly name: "pausing"; readonly until: Millis }
  | { readonly name: "done" };

export interface Slot {
  readonly instance: Instance;
  readonly key: string;
  readonly state: SlotState;
}

type MutableSlot = Slot & { state: SlotState };

export class UpdateSlots {
  /** Every slot ever added, by instance key. */
  readonly #slots = new Map<string, MutableSlot>();
  /** Slots in update order. Those from index `#next` onward are still queued. */
  readonly #queue: Slot[] = [];
  #next = 0;
  /** Queued slots whose tasks are unscheduled. They are replaced first, all at once. */
  readonly #unplaced = new Set<Slot>();
  #inWorkCount = 0;
  #waitingCount = 0;
  /** When to check each in-progress slot: at the end of its delay, or when its task times out. */
  readonly #deadlines = new DeadlineQueue();

  get size(): number {
    return this.#slots.size;
  }

  /** The number of slots that are replacing or pausing. */
  get inWorkCount(): number {
    return this.#inWorkCount;
  }

  get waitingCount(): number {
    return this.#waitingCount;
  }

  get(instance: Instance): Slot | undefined {
    return this.#slots.get(instanceKey(instance));
  }

  /** Adds a slot without queuing it. The caller processes it immediately. */
  add(instance: Instance): Slot {
    const key = instanceKey(instance);
    const slot: MutableSlot = { instance, key, state: { name: "queued" } };
    this.#slots.set(key, slot);
    return slot;
  }

  enqueue(instance: Instance, isPlaced: boolean): void {
    const slot = this.add(instance);
    if (isPlaced) this.#queue.push(slot);
    else this.#unplaced.add(slot);
  }

  get hasUnplaced(): boolean {
    return this.#unplaced.size > 0;
  }

  /** Removes each slot as it is yielded. */
  *takeUnplaced(): Generator<Slot> {
    for (const slot of this.#unplaced) {
      this.#unplaced.delete(slot);
      yield slot;
    }
  }

  /** Moves a slot from the unscheduled list to the normal queue, because its task has since been scheduled. */
  requeue(slot: Slot): void {
    this.#queue.push(slot);
  }

  /** Makes a queued slot the next one. */
  prioritize(slot: Slot): void {
    if (slot.state.name === "queued") this.#queue.splice(this.#next, 0, slot);
  }

  get hasQueued(): boolean {
    // Slots may be processed out of order.
    while (this.#next < this.#queue.length && this.#queue[this.#next]?.state.name !== "queued")
      this.#next += 1;
    return this.#next < this.#queue.length;
  }

  /** Yields the queued slots in update order. A slot leaves the queue when its state changes. */
  *listQueued(): Generator<Slot> {
    for (let index = this.#next; index < this.#queue.length; index += 1) {
      const slot = this.#queue[index];
      if (slot?.state.name === "queued") yield slot;
    }
  }

  /** Removes and returns the slots whose deadlines have passed. */
  takeDue(now: Millis): readonly Slot[] {
    return this.#deadlines.takeDue(now).flatMap((key) => this.#slots.get(key) ?? []);
  }

  /** The returned time can be too early, but never too late. */
  nextDeadline(): Millis | undefined {
    return this.#deadlines.next();
  }

  replace(slot: Slot, taskId: string): void {
    this.#enter(slot, { name: "replacing", taskId });
  }

  wait(slot: Slot, taskId: string): void {
    this.#enter(slot, { name: "waiting", taskId });
  }

  /** Schedules another check of a slot that is being replaced. */
  lookAt(slot: Slot, at: Millis): void {
    this.#deadlines.set(slot.key, at);
  }

  pause(slot: Slot, until: Millis): void {
    this.#enter(slot, { name: "pausing", until });
    this.#deadlines.set(slot.key, until);
  }

  finish(slot: Slot): void {
    this.#enter(slot, { name: "done" });
    this.#deadlines.delete(slot.key);
  }

  #enter({ key }: Slot, state: SlotState): void {
    const slot = this.#slots.get(key);
    assert(slot !== undefined, "the slot does not belong to this update");
    this.#inWorkCount += Number(isInWork(state)) - Number(isInWork(slot.state));
    this.#waitingCount += Number(state.name === "waiting") - Number(slot.state.name === "waiting");
    slot.state = state;
  }
}

function isInWork({ name }: SlotState): boolean {
  return name === "replacing" || name === "pausing";
}
