// Sequences how a manager saves, sends and applies the Work that its replica produces.
//
//   send early ─► save ─► apply during the disk write ─► after the write: send the rest, and take the next Work
//
// - Proposals made during a save go into the next Work. This is group commit: one write covers all of them.
// - Committed entries were saved earlier, so applying them need not wait for this write.
// - The remaining messages acknowledge the save, so they must wait for it.
// - Heartbeats and their responses acknowledge nothing, so they are sent on every tick during a save.
// - A leader's snapshot replaces the log, so it is written before the rest of its Work is saved or applied.
//
// The host performs the effects in order and responds with the documented inputs. The manager's driver uses files, and
// the simulator uses events.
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
  /** The replica may have work, and all proposals that should share a write have arrived. */
  | { readonly type: "wake" }
  /** The Raft clock advanced. */
  | { readonly type: "tick" }
  /** All data to be saved has been submitted for writing. */
  | { readonly type: "save-begun" }
  /** The save has finished, and is durable if `mustSync` was set. */
  | { readonly type: "save-finished" }
  /** All later writes use a new data key. See SnapshotMachineOptions. */
  | { readonly type: "key-replaced"; readonly oldKeyIndex: number }
  | SnapshotInput
  /** The last snapshot effect failed. */
  | { readonly type: "snapshot-failed"; readonly error: Error };

export type LogEffect =
  | { readonly type: "send"; readonly messages: readonly Message[] }
  /** The host responds with `save-begun` and then `save-finished`. */
  | {
      readonly type: "save";
      /** These entries replace any existing log entries from the first one's index onward. */
      readonly entries: readonly Entry[];
      readonly hardState: HardState | undefined;
      /** If false, buffering in memory is sufficient. */
      readonly mustSync: boolean;
    }
  /** Writes buffered data to the kernel. */
  | { readonly type: "flush" }
  | SnapshotEffect
  /** A local snapshot has finished or failed. If it failed, the log is retained. */
  | { readonly type: "snapshot-over"; readonly index: number; readonly error: Error | undefined }
  /** The log can no longer be written. */
  | { readonly type: "fail"; readonly error: Error };

type WorkingReplica = Pick<Replica, "takeWork" | "takeBeats" | "apply" | "saved">;

export interface LogMachineOptions extends SnapshotMachineOptions {
  readonly replica: SnapshotMachineOptions["replica"] & WorkingReplica;
}

type Phase =
  | { readonly name: "idle" }
  /** A leader's snapshot is waiting for a local snapshot to finish. */
  | { readonly name: "waiting"; readonly work: Work; readonly snapshot: Snapshot }
  /** A leader's snapshot is being written to disk. */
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

  /** Whether no Work is in progress. `wake` takes the next Work only when idle. */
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
    assert(this.#phase.name === "saving", "no save is in progress");
    return this.#phase.work;
  }

  #finish(work: Work): readonly LogEffect[] {
    // Become idle first, because `saved` may signal more work.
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
    // Raft depends on a leader's snapshot, but a failed local snapshot is harmless because the log is retained.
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
