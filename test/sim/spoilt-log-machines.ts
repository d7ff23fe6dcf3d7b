// Log machines for planted-bugs.ts that save, send and apply in the wrong order.
import {
  type LogEffect,
  type LogInput,
  LogMachine,
  type LogMachineOptions,
} from "../../packages/swarmd/src/core/replica/log-machine.ts";
import type { MakeManager } from "./machine/cluster.ts";
import { SimManager } from "./machine/manager.ts";

/** Treats a save as finished as soon as it begins, so messages are sent before the data is durable. */
export class ImpatientMachine extends LogMachine {
  override step(input: LogInput): readonly LogEffect[] {
    if (input.type === "save-finished") return [];
    const effects = super.step(input);
    if (input.type !== "save-begun") return effects;
    return [...effects, ...super.step({ type: "save-finished" })];
  }
}

/** Treats a leader's snapshot as saved as soon as saving begins, so it is applied before it is durable. */
export class HastyInstaller extends LogMachine {
  /** The number of outstanding disk completions for the snapshot, which are ignored. */
  #lateAnswers = 0;

  override step(input: LogInput): readonly LogEffect[] {
    const isAnswer = input.type === "snapshot-recorded" || input.type === "snapshot-written";
    if (isAnswer && this.#lateAnswers > 0) {
      this.#lateAnswers -= 1;
      return [];
    }
    const effects = super.step(input);
    const isInstalling = effects.some(({ type }) => type === "record-snapshot");
    if (input.type !== "wake" || !isInstalling) return effects;
    this.#lateAnswers = 2;
    const writing = super.step({ type: "snapshot-recorded" });
    super.step({ type: "snapshot-written", isUnderNewKey: false });
    return [...effects, ...writing, ...super.step({ type: "old-snapshots-removed" })];
  }
}

/** Creates managers that run this log machine instead of the real one. */
export function withMachine(Machine: typeof LogMachine): MakeManager {
  class SpoiltManager extends SimManager {
    protected override createMachine(options: LogMachineOptions): LogMachine {
      return new Machine(options);
    }
  }
  return (options) => new SpoiltManager(options);
}
