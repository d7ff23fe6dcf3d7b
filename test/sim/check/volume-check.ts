// Checks that a volume that cannot be shared is never assigned to two tasks.
import type { Task, Volume } from "../../../packages/proto/gen/types.ts";
import { compareTaskStates, isTerminal } from "../../../packages/spec/src/index.ts";
import type { StoreEvent } from "../../../packages/swarmd/src/core/store/types.ts";
import { Violation } from "../engine/world.ts";

export class VolumeCheck {
  readonly #volumes = new Map<string, Volume>();
  /** The IDs of the tasks that use each volume. */
  readonly #users = new Map<string, Set<string>>();

  /** Processes the events of a commit. Must be called once per commit. */
  take(events: readonly StoreEvent[]): void {
    for (const event of events) {
      if (event.table === "volume") this.#note(event.object, event.kind === "remove");
      if (event.table === "task") this.#count(event.object, event.kind === "remove");
    }
    for (const event of events) {
      if (event.table === "task") for (const { id } of event.object.volumes) this.#expectAlone(id);
    }
  }

  #note(volume: Volume, isRemoved: boolean): void {
    if (isRemoved) this.#volumes.delete(volume.id);
    else this.#volumes.set(volume.id, volume);
  }

  #count({ id: taskId, volumes, status }: Task, isRemoved: boolean): void {
    const isOver = isRemoved || isTerminal(status.state);
    for (const { id } of volumes) {
      const users = this.#users.get(id) ?? new Set();
      if (isOver) users.delete(taskId);
      else if (compareTaskStates(status.state, "ASSIGNED") >= 0) users.add(taskId);
      if (users.size === 0) this.#users.delete(id);
      else this.#users.set(id, users);
    }
  }

  #expectAlone(volumeId: string): void {
    const users = this.#users.get(volumeId) ?? new Set();
    const sharing = this.#volumes.get(volumeId)?.spec.accessMode?.sharing;
    if (sharing !== "NONE" || users.size <= 1) return;
    throw new Violation("one user of a volume", `${[...users].join(" and ")} have ${volumeId}`);
  }
}
