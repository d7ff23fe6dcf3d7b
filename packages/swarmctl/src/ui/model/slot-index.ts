import type { SlotCounts, SlotField, SlotState } from "@swarmkit/spec/problems";
import { compareTrouble } from "@swarmkit/spec/problems";
import { Groups } from "./groups.ts";
import { Totals } from "./totals.ts";

/** Keeps each service's counts and its worst slot up to date as single slots change. */
export class SlotIndex {
  readonly #states = new Map<string, SlotState>();
  readonly #totals = new Totals<SlotField>();
  readonly #troubled = new Groups<SlotState>();
  /** A cache by service ID. An entry is dropped when its slot improves. */
  readonly #worst = new Map<string, SlotState>();
  readonly #recovering = new Set<string>();

  /** The keys of slots that can change without an event, by running or starting for long enough. */
  get recovering(): ReadonlySet<string> {
    return this.#recovering;
  }

  countsOf(serviceId: string): SlotCounts {
    return this.#totals.get(serviceId);
  }

  /** The ID of the slot's current task, if the slot is failing. */
  failingTaskOf(key: string): string | undefined {
    const state = this.#states.get(key);
    return state?.counts.failing ? state.task.id : undefined;
  }

  worstOf(serviceId: string): SlotState | undefined {
    let worst = this.#worst.get(serviceId);
    if (worst !== undefined) return worst;
    for (const state of this.#troubled.get(serviceId).values()) {
      if (worst === undefined || compareTrouble(state, worst) < 0) worst = state;
    }
    if (worst !== undefined) this.#worst.set(serviceId, worst);
    return worst;
  }

  /** Undefined removes the slot. Returns the ID of the affected service. */
  put(key: string, state: SlotState | undefined): string | undefined {
    const old = this.#states.get(key);
    const serviceId = (state ?? old)?.task.serviceId;
    if (serviceId === undefined) return undefined;
    const worst = this.#worst.get(serviceId);
    if (old !== undefined) {
      this.#states.delete(key);
      this.#totals.add(serviceId, old.counts, -1);
      this.#troubled.delete(serviceId, key);
      this.#recovering.delete(key);
      if (old === worst) this.#worst.delete(serviceId);
    }
    if (state === undefined) return serviceId;
    this.#states.set(key, state);
    this.#totals.add(serviceId, state.counts, 1);
    if (state.counts.starting) this.#recovering.add(key);
    if (state.rank < 0) return serviceId;
    this.#troubled.set(serviceId, key, state);
    if (state.task.status.state === "RUNNING") this.#recovering.add(key);
    if (worst !== undefined && compareTrouble(state, worst) <= 0) this.#worst.set(serviceId, state);
    return serviceId;
  }
}
