// Executes the effects of a manager's log machine like shell/manager/raft/raft-driver.ts, but with simulation events
// instead of promises and with a simulated disk.
import type { Snapshot } from "../../../packages/raft/src/index.ts";
import type {
  LogEffect,
  LogInput,
  LogMachine,
} from "../../../packages/swarmd/src/core/replica/log-machine.ts";
import type { SimManager } from "./manager.ts";

export class LogHost {
  readonly #manager: SimManager;
  readonly #machine: LogMachine;
  /** Encodes the local snapshot that is being taken. */
  #encode: (() => Uint8Array) | undefined;

  constructor(manager: SimManager, machine: LogMachine) {
    this.#manager = manager;
    this.#machine = machine;
  }

  /** Processes pending work until none is left or it must wait for the disk. */
  settle(): void {
    while (this.#manager.isUp && this.#machine.isIdle) if (!this.#step({ type: "wake" })) return;
  }

  tick(): void {
    this.#step({ type: "tick" });
  }

  /** Handles the completion of a snapshot step or a save. */
  handle(kind: string, first: unknown, second: unknown): boolean {
    const manager = this.#manager;
    switch (kind) {
      case "snapshot-encoded":
        if (this.#encode !== undefined) this.#step({ type: kind, data: this.#encode() });
        return true;
      case "save-finished":
      case "snapshot-recorded":
        if (manager.isSynced(second)) this.#step({ type: kind });
        return true;
      case "snapshot-written":
        if (!manager.isSynced(second)) return true;
        manager.disk.saveSnapshot(first as Snapshot);
        this.#step({ type: kind, isUnderNewKey: false });
        return true;
      default:
        return false;
    }
  }

  /** Returns whether the input produced any effects. */
  #step(input: LogInput): boolean {
    const effects = this.#machine.step(input);
    for (const effect of effects) this.#perform(effect);
    return effects.length > 0;
  }

  #perform(effect: LogEffect): void {
    const manager = this.#manager;
    const { disk, options, random } = manager;
    switch (effect.type) {
      case "send":
        manager.send(effect.messages);
        return;
      case "save":
        disk.append(effect.entries, effect.hardState);
        if (effect.mustSync) manager.sync("save-finished", undefined);
        this.#step({ type: "save-begun" });
        if (!effect.mustSync) this.#step({ type: "save-finished" });
        return;
      case "flush":
        disk.flush();
        return;
      case "encode-snapshot":
        this.#encode = manager.captureSnapshot();
        options.world.post(random.between(1, 30), manager, "snapshot-encoded");
        return;
      case "record-snapshot":
        disk.appendSnapshot(effect.metadata);
        manager.sync("snapshot-recorded", undefined);
        return;
      case "write-snapshot":
        manager.sync("snapshot-written", effect.snapshot);
        return;
      case "remove-old-snapshots":
        disk.removeSnapshotsBefore(effect.metadata.index);
        this.#step({ type: "old-snapshots-removed" });
        return;
      case "snapshot-over":
        return;
      default:
        throw new Error(`the simulator has no ${effect.type}`);
    }
  }
}
