// Which tasks must not run because their data is being restored.

import type { Service } from "@swarmkit/proto/types";
import {
  currentKey,
  formatVolumeHold,
  recoveryHold,
  recoveryRecords,
  restoreRecords,
} from "@swarmkit/spec/backups";
import { listVolumeMounts, type VolumeUser } from "@swarmkit/spec/local-data";
import { stackOf } from "@swarmkit/spec/stack";
import { isEqual } from "../lib/equal.ts";
import { mountsPath } from "../records/directories.ts";
import { findRecord, listRecords } from "../records/records.ts";
import type { ReadView, StoreEvent } from "../store/types.ts";

export class RestoreHolds {
  /** The reason for each held volume. */
  #byVolume: Readonly<Record<string, string>> = {};
  #hasVolumes = false;
  #holdsAll = false;

  /** Returns true if anything has changed. */
  refresh(view: ReadView): boolean {
    const before = [this.#byVolume, this.#holdsAll];
    const entries = [...listRecords(view, restoreRecords)].flatMap(([service, restore]) =>
      restore.heldVolumes.map((volume) => [
        `/${volume}`,
        formatVolumeHold(volume, service, restore.phase === "failed", restore),
      ]),
    );
    this.#byVolume = Object.fromEntries(entries);
    this.#hasVolumes = entries.length > 0;
    const { phase = "done" } = findRecord(view, recoveryRecords, currentKey) ?? {};
    this.#holdsAll = phase !== "data" && phase !== "done";
    return !isEqual(before, [this.#byVolume, this.#holdsAll]);
  }

  observe(event: StoreEvent, view: ReadView): boolean {
    const kind = event.table === "resource" && event.object.kind;
    return (kind === restoreRecords.kind || kind === recoveryRecords.kind) && this.refresh(view);
  }

  /** Returns why the task must not be assigned. */
  explain(task: VolumeUser): string | undefined {
    return this.#holdsAll ? recoveryHold : this.explainVolumes(task);
  }

  /** Returns why the task must not use its volumes. */
  explainVolumes(task: VolumeUser): string | undefined {
    return this.listHeld(task).map((name) => this.#byVolume[`/${name}`])[0];
  }

  /** Returns the task's volumes and directories whose names a restore holds. */
  listHeld(task: VolumeUser): readonly string[] {
    if (!this.#hasVolumes) return [];
    const paths = Object.keys(this.#byVolume)
      .map((key) => key.slice(1))
      .filter((it) => mountsPath(task, it));
    const names = [...listVolumeMounts(task).map(({ name }) => name), ...paths];
    return names.filter((name) => `/${name}` in this.#byVolume);
  }
}

/** Cron jobs and backups wait while this is true. */
export function isRecovering(view: ReadView): boolean {
  return (findRecord(view, recoveryRecords, currentKey)?.phase ?? "done") !== "done";
}

/** A cron job reaches its stack's data over the network too, so holding the volumes is not enough. */
export function lacksStackData(view: ReadView, job: Service): boolean {
  const stack = stackOf(job);
  return [...listRecords(view, restoreRecords).values()]
    .flatMap(
      (it) => (it.isIncomplete && it.backupId !== "" && view.get("service", it.serviceId)) || [],
    )
    .some((service) => stack !== undefined && stackOf(service) === stack);
}
