import type { Meta, WatchMessageEvent } from "@swarmkit/proto/types";

interface Stored {
  readonly id: string;
  readonly meta: Meta;
}

/** A cache of one kind of object, built from a list and from a watch that started before the list. */
export class ObjectTable<T extends Stored> {
  readonly #byId: Map<string, T>;

  constructor(listed: readonly T[]) {
    this.#byId = new Map(listed.map((object) => [object.id, object]));
  }

  get all(): readonly T[] {
    return [...this.#byId.values()];
  }

  find(id: string): T | undefined {
    return this.#byId.get(id);
  }

  /** Applies an event, unless it is older than the cached version. */
  apply(action: WatchMessageEvent["action"], object: T | undefined): void {
    if (object === undefined) return;
    const known = this.#byId.get(object.id);
    if (action === "WATCH_ACTION_REMOVE") this.#byId.delete(object.id);
    else if (known === undefined || object.meta.version.index > known.meta.version.index) {
      this.#byId.set(object.id, object);
    }
  }
}
