// The simulation's event queue, ordered by due time and then by insertion order. Event objects are reused to reduce
// garbage collection in long runs.

/** A recipient of events. */
export interface EventTarget {
  /** Shown in traces. */
  readonly name: string;
  /** Incremented when the target crashes or is replaced, which discards its pending events. */
  readonly epoch: number;
  /** Events are deferred until this time. */
  readonly pausedUntilMs: number;
  /** Returns false if the event is no longer relevant. */
  handle(kind: string, first: unknown, second: unknown): boolean;
}

/** Valid until the next call of pop(). */
export interface SimEvent {
  readonly atMs: number;
  readonly target: EventTarget;
  readonly epoch: number;
  readonly kind: string;
  readonly first: unknown;
  readonly second: unknown;
}

type Slot = { -readonly [Key in keyof SimEvent]: SimEvent[Key] } & { order: number };

export class EventQueue {
  readonly #heap: Slot[] = [];
  readonly #free: Slot[] = [];
  #order = 0;
  #popped: Slot | undefined;

  get size(): number {
    return this.#heap.length;
  }

  push(
    atMs: number,
    target: EventTarget,
    kind: string,
    first: unknown,
    second: unknown,
    epoch: number = target.epoch,
  ): void {
    this.#order += 1;
    const order = this.#order;
    const slot = this.#free.pop();
    if (slot === undefined) {
      this.#rise({ atMs, target, epoch, kind, first, second, order });
      return;
    }
    slot.atMs = atMs;
    slot.target = target;
    slot.epoch = epoch;
    slot.kind = kind;
    slot.first = first;
    slot.second = second;
    slot.order = order;
    this.#rise(slot);
  }

  pop(): SimEvent | undefined {
    if (this.#popped !== undefined) {
      this.#popped.first = undefined;
      this.#popped.second = undefined;
      this.#free.push(this.#popped);
      this.#popped = undefined;
    }
    const heap = this.#heap;
    const top = heap[0];
    if (top === undefined) return undefined;
    const last = heap.pop() as Slot;
    if (heap.length > 0) this.#sink(last);
    this.#popped = top;
    return top;
  }

  #rise(slot: Slot): void {
    const heap = this.#heap;
    let position = heap.length;
    heap.push(slot);
    while (position > 0) {
      const above = (position - 1) >> 1;
      const parent = heap[above] as Slot;
      if (isBefore(parent, slot)) break;
      heap[position] = parent;
      position = above;
    }
    heap[position] = slot;
  }

  #sink(slot: Slot): void {
    const heap = this.#heap;
    const { length } = heap;
    let position = 0;
    for (;;) {
      let below = 2 * position + 1;
      if (below >= length) break;
      const right = below + 1;
      if (right < length && isBefore(heap[right] as Slot, heap[below] as Slot)) below = right;
      const child = heap[below] as Slot;
      if (isBefore(slot, child)) break;
      heap[position] = child;
      position = below;
    }
    heap[position] = slot;
  }
}

function isBefore(left: Slot, right: Slot): boolean {
  return left.atMs < right.atMs || (left.atMs === right.atMs && left.order < right.order);
}
