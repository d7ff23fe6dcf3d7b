import type { StoreEvent } from "../../../packages/swarmd/src/core/store/types.ts";
import { numbersOf } from "../../../packages/swarmd/src/testing/network-numbers.ts";
import { Violation } from "../engine/world.ts";

/** Checks that no IP address, published port or VXLAN ID has two owners after any commit. */
export class NumberCheck {
  readonly #owners = new Map<string, string>();
  readonly #numbers = new Map<string, readonly string[]>();

  /** Processes the events of a commit. Must be called once per commit. */
  take(events: readonly StoreEvent[]): void {
    const changed = new Map(events.map((event) => [`${event.table} ${event.object.id}`, event]));
    for (const owner of changed.keys()) {
      for (const number of this.#numbers.get(owner) ?? []) this.#owners.delete(number);
      this.#numbers.delete(owner);
    }
    for (const [owner, event] of changed) {
      const numbers = event.kind === "remove" ? [] : numbersOf(event);
      if (numbers.length > 0) this.#numbers.set(owner, numbers);
      for (const number of numbers) this.#give(number, owner);
    }
  }

  #give(number: string, owner: string): void {
    const other = this.#owners.get(number);
    if (other !== undefined) {
      throw new Violation("one owner", `${number} is given to ${owner}, and ${other} has it`);
    }
    this.#owners.set(number, owner);
  }
}
