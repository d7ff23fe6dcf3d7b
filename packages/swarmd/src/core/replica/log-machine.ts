// The order in which a manager saves, sends and applies what its replica gives out.
//
//   send early ─► save ─► apply, while the disk writes ─► once it has: send the rest, and take the next Work
//
// - What is proposed during a save travels in the next Work. That is group commit: one write for all that gathered.
// - Committed entries were saved before, so applying them need not wait for this write.
// - The rest of the messages promises that the save was done.
// - Heartbeats and their answers promise nothing: during a save they leave at each tick.
// - A leader's snapshot replaces the log, so it is on disk before anything else of its Work is saved or applied.
//
// The host performs the effects in their order, and answers as they say. The manager's driver does it with files, the
// simulator with events.
import type { Entry, HardState, Message, Snapshot } from "@swarmkit/raft";
import { assert } from "../lib/assert.ts";
import type { Replica, Work } from "./replica.ts";
import {
  type SnapshotEffect,
  type SnapshotInput,
  SnapshotMachine,
  type SnapshotMachineOptions,
} from "./snapshot-machine.ts";

export type LogInput =
  /** The replica may have work, and all that shall share a write has arrived. */
  | { readonly type: "wake" }
  /** Raft's time has moved. */
  | { readonly type: "tick" }
  /** All that was to be saved is on its way to the disk. */
  | { readonly type: "save-begun" }
  /** It is durable, if it had to be. */
  | { readonly type: "save-finished" }
  /** Everything is written under another data key from now on; see SnapshotMachineOptions. */
  | { readonly type: "key-replaced"; readonly oldKeyIndex: number }
  | SnapshotInput
  /** The last effect for a snapshot could not be performed. */
  | { readonly type: "snapshot-failed"; readonly error: Error };

export type LogEffect =
  | { readonly type: "send"; readonly messages: readonly Message[] }
  /** Answered by `save-begun`, then by `save-finished`. */
  | {
      readonly type: "save";
      /** Replace whatever the log holds from the first one's index on. */
      readonly entries: readonly Entry[];
      readonly hardState: HardState | undefined;
      /** Else it is enough to have it in memory. */
      readonly mustSync: boolean;
    }
  /** Hand to the kernel what is in memory only. */
  | { readonly type: "flush" }
  | SnapshotEffect
  /** An own snapshot is done, or could not be saved: then the log is kept instead. */
  | { readonly type: "snapshot-over"; readonly index: number; readonly error: Error | undefined }
  /** The log can no longer be kept. */
  | { readonly type: "fail"; readonly error: Error };

type WorkingReplica = Pick<Replica, "takeWork" | "takeBeats" | "apply" | "saved">;

export interface LogMachineOptions extends SnapshotMachineOptions {
  readonly replica: SnapshotMachineOptions["replica"] & WorkingReplica;
}

type Phase =
  | { readonly name: "idle" }
  /** A leader's snapshot waits until the own one is done. */
  | { readonly name: "waiting"; readonly work: Work; readonly snapshot: Snapshot }
  /** A leader's snapshot is on its way to the disk. */
  | { readonly name: "installing"; readonly work: Work }
  | { readonly name: "saving"; readonly work: Work };

const idle: Phase = { name: "idle" };
const nothing: readonly LogEffect[] = [];

export class LogMachine {
  readonly #replica: WorkingReplica;
  readonly #snapshots: SnapshotMachine;
  #phase: Phase = idle;

  constructor(options: LogMachineOptions) {
    this.#replica = options.replica;
    this.#snapshots = new SnapshotMachine(options);
  }

  /** Whether no Work is under way: only then `wake` takes the next one. */
  get isIdle(): boolean {
    return this.#phase.name === "idle";
  }

  step(input: LogInput): readonly LogEffect[] {
    switch (input.type) {
      case "wake":
        return this.isIdle ? this.#takeWork() : nothing;
      case "tick":
        return this.#tick();
      case "save-begun":
        this.#replica.apply(this.#saving());
        return nothing;
      case "save-finished":
        return this.#finish(this.#saving());
      case "key-replaced":
        this.#snapshots.beginKeyRotation(input.oldKeyIndex);
        return this.#snapshots.takeIfDue();
      case "snapshot-failed":
        return this.#giveUpSnapshot(input.error);
      default:
        return this.#stepSnapshot(input);
    }
  }

  #tick(): readonly LogEffect[] {
    if (this.isIdle) return [{ type: "flush" }, ...this.#snapshots.takeIfDue()];
    return [{ type: "flush" }, { type: "send", messages: this.#replica.takeBeats() }];
  }

  #takeWork(): readonly LogEffect[] {
    const work = this.#replica.takeWork();
    if (work === undefined) return nothing;
    const early: LogEffect = { type: "send", messages: work.early };
    const { snapshot } = work;
    if (snapshot === undefined) return [early, this.#save(work)];
    this.#phase = { name: "waiting", work, snapshot };
    return [early, ...this.#installWaiting()];
  }

  #save(work: Work): LogEffect {
    this.#phase = { name: "saving", work };
    const { entries, hardState, mustSync } = work;
    return { type: "save", entries, hardState, mustSync };
  }

  #saving(): Work {
    assert(this.#phase.name === "saving", "nothing is being saved");
    return this.#phase.work;
  }

  #finish(work: Work): readonly LogEffect[] {
    // Before the replica says that there may be more.
    this.#phase = idle;
    this.#replica.saved(work);
    return [{ type: "send", messages: work.messages }, ...this.#snapshots.takeIfDue()];
  }

  #stepSnapshot(input: SnapshotInput): readonly LogEffect[] {
    const effects = this.#snapshots.step(input);
    if (this.#snapshots.isBusy) return effects;
    if (this.#phase.name === "installing") return [this.#save(this.#phase.work)];
    return this.#endOwnSnapshot(undefined);
  }

  #giveUpSnapshot(error: Error): readonly LogEffect[] {
    // Raft counts on the leader's snapshot, while the log can do without an own one.
    if (this.#phase.name === "installing") return [{ type: "fail", error }];
    this.#snapshots.giveUp();
    return this.#endOwnSnapshot(error);
  }

  #endOwnSnapshot(error: Error | undefined): readonly LogEffect[] {
    const index = this.#snapshots.newestIndex;
    return [{ type: "snapshot-over", index, error }, ...this.#installWaiting()];
  }

  #installWaiting(): readonly LogEffect[] {
    const phase = this.#phase;
    if (phase.name !== "waiting" || this.#snapshots.isBusy) return nothing;
    this.#phase = { name: "installing", work: phase.work };
    return this.#snapshots.receive(phase.snapshot);
  }
}
