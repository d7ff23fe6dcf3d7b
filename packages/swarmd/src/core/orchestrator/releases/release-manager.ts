// The leader component for cron jobs and held updates. Commits and deadlines only mark a service, which is then checked
// against the latest state. A service without a schedule, a hold or a run costs one lookup for each of its commits.
//
// Reads services, tasks and nodes. Creates and removes runs, stops their tasks, and writes cron, run and hold records.
// A hold also sets its service's update status, which the orchestrator writes only while the update is not paused.

import type { Service } from "@swarmkit/proto/types";
import {
  cronRecords,
  describeHookWait,
  findHoldReason,
  holdRecords,
  isCronJob,
  messageRecords,
  revisionRecords,
  runRecords,
} from "@swarmkit/spec/releases";
import { DeadlineQueue } from "../../lib/deadline-queue.ts";
import type { IdSource } from "../../lib/ids.ts";
import { earliest, type Millis } from "../../lib/time.ts";
import { findRecord, listRecords, removeRecord } from "../../records/records.ts";
import { findHold } from "../../releases/holds.ts";
import { removeRevisions } from "../../releases/revisions.ts";
import { listRuns } from "../../releases/runs.ts";
import type { Component } from "../../store/component.ts";
import type { Batch, Commit, StoreEvent } from "../../store/types.ts";
import { updateService } from "../writes.ts";
import { tendCron } from "./cron.ts";
import { findObstacle } from "./judge-run.ts";
import { tendHold } from "./tend-hold.ts";
import { finishRun, removeRun, tendRuns } from "./tend-runs.ts";

/** Many jobs are due at midnight, and evaluating a schedule takes a good part of a millisecond. */
const servicesPerPassMax = 50;
/** How often the time of day is read while a cron job waits, because it can be set at any moment. */
const clockCheckMs: Millis = 10_000;

export interface ReleaseManagerOptions {
  readonly ids: IdSource;
  /** Reads the time of day. By default it equals `now`. */
  readonly wallNow?: (() => Millis) | undefined;
}

export class ReleaseManager implements Component {
  readonly name = "release-manager";
  readonly #options: ReleaseManagerOptions;
  /** The services to check, and when. */
  readonly #deadlines = new DeadlineQueue();
  /** The next scheduled time of each cron job, as a time of day. */
  readonly #schedules = new DeadlineQueue();
  /** By the ID of a run or of a service with a hold, the service to check when one of its tasks changes. */
  readonly #owners = new Map<string, string>();
  /** The reverse of `#owners`, for the services that have anything to watch. */
  readonly #watched = new Map<string, readonly string[]>();
  #wakeAt: Millis | undefined;
  /** If the clock is set back, every job checks whether its next time is still plausible. */
  #lastWallNow: Millis = 0;

  constructor(options: ReleaseManagerOptions) {
    this.#options = options;
  }

  start(store: Batch, now: Millis): void {
    for (const { id, spec } of store.find("service", { by: "all" })) {
      if (isCronJob(spec)) this.#deadlines.set(id, now);
    }
    const keys = [
      ...listRecords(store, cronRecords).keys(),
      ...listRecords(store, holdRecords).keys(),
      ...listRecords(store, runRecords).keys(),
    ];
    for (const key of keys) this.#deadlines.set(ownerOfKey(key), now);
    // A leader that keeps no history leaves that of a removed service behind.
    const history = [
      ...listRecords(store, revisionRecords).keys(),
      ...listRecords(store, messageRecords).keys(),
    ];
    for (const id of new Set(history.map(ownerOfKey))) {
      if (store.get("service", id) === undefined) this.#deadlines.set(id, now);
    }
    this.tick(store, now);
  }

  handle({ events }: Commit, store: Batch, now: Millis): void {
    let isDue = false;
    for (const event of events) {
      for (const id of this.#findAffected(event)) {
        this.#deadlines.set(id, now);
        isDue = true;
      }
    }
    if (isDue || (this.#wakeAt ?? Number.POSITIVE_INFINITY) <= now) this.tick(store, now);
  }

  tick(store: Batch, now: Millis): void {
    const wallNow = this.#options.wallNow?.() ?? now;
    const due =
      wallNow < this.#lastWallNow ? this.#schedules.keys() : this.#schedules.takeDue(wallNow);
    for (const id of due) this.#deadlines.set(id, now);
    this.#lastWallNow = wallNow;
    for (const id of this.#deadlines.takeDue(now, servicesPerPassMax))
      this.#check(id, store, { now, wallNow });
    const scheduled = this.#schedules.next();
    const wakeAt = earliest([
      this.#deadlines.next(),
      scheduled === undefined ? undefined : now + Math.min(scheduled - wallNow, clockCheckMs),
    ]);
    this.#wakeAt = wakeAt === undefined ? undefined : Math.max(wakeAt, now + 1);
  }

  nextDeadline(): Millis | undefined {
    return this.#wakeAt;
  }

  #findAffected(event: StoreEvent): readonly string[] {
    switch (event.table) {
      case "task":
        return toList(this.#owners.get(event.object.serviceId));
      case "service": {
        const { id, spec } = event.object;
        return this.#watched.has(id) || isCronJob(spec) ? [id] : toList(this.#owners.get(id));
      }
      case "resource": {
        const kind = [holdRecords, runRecords].find((one) => one.kind === event.object.kind);
        return kind === undefined
          ? []
          : [ownerOfKey(event.object.annotations.name.slice(kind.namePrefix.length))];
      }
      case "node": {
        // The tasks of a lost node never report that they have stopped.
        const isLost = event.kind === "remove" || event.object.status.state === "DOWN";
        return isLost ? [...new Set(this.#owners.values())] : [];
      }
      default:
        return [];
    }
  }

  #check(
    id: string,
    store: Batch,
    times: { readonly now: Millis; readonly wallNow: Millis },
  ): void {
    this.#schedules.delete(id);
    const service = store.get("service", id);
    if (service === undefined) forget(store, id);
    else {
      const moment = { ...times, store, ids: this.#options.ids };
      cancelAbandonedHooks(store, service, times.now);
      const timeoutAt = tendRuns(store, service, times.now);
      const scheduledAt = tendCron(moment, service);
      const deadline = earliest([timeoutAt, tendHold(moment, service)]);
      reportHookObstacle(store, id);
      if (scheduledAt !== undefined) this.#schedules.set(id, scheduledAt);
      if (deadline !== undefined) this.#deadlines.set(id, deadline);
    }
    this.#watch(id, store);
  }

  #watch(id: string, store: Batch): void {
    for (const other of this.#watched.get(id) ?? []) this.#owners.delete(other);
    const hasHold = findRecord(store, holdRecords, id) !== undefined;
    const watched = [
      ...listRuns(store, id).map(({ serviceId }) => serviceId),
      ...(hasHold ? [id] : []),
    ];
    for (const other of watched) this.#owners.set(other, id);
    if (watched.length > 0 || findRecord(store, cronRecords, id) !== undefined)
      this.#watched.set(id, watched);
    else this.#watched.delete(id);
  }
}

function forget(store: Batch, id: string): void {
  for (const run of listRuns(store, id)) removeRun(store, run);
  store.update((transaction) => {
    removeRecord(transaction, cronRecords, id);
    removeRecord(transaction, holdRecords, id);
    removeRevisions(transaction, id);
  });
}

/** Every key of these records starts with a service's ID. */
function ownerOfKey(key: string): string {
  return key.split("/")[0] ?? "";
}

function toList(id: string | undefined): readonly string[] {
  return id === undefined ? [] : [id];
}

/**
 * Handles the hooks for which the scheduler has found no node yet. Such a hook would block the version that fixes its
 * placement, and might later migrate for a version that is gone.
 */
function cancelAbandonedHooks(store: Batch, service: Service, now: Millis): void {
  const hookId = findHold(store, service)?.hookId;
  for (const run of listRuns(store, service.id)) {
    if (run.trigger !== "hook" || run.result !== "running" || run.serviceId === hookId) continue;
    const tasks = store.find("task", { by: "service", serviceId: run.serviceId });
    if (tasks.some(({ nodeId }) => nodeId !== "")) continue;
    const error = "its version was replaced before it started";
    finishRun(store, run, { result: "replaced", error }, now);
  }
}

/** Copies the scheduler's reason to the service's update status. */
function reportHookObstacle(store: Batch, serviceId: string): void {
  const service = store.get("service", serviceId);
  if (service?.updateStatus === undefined || findHoldReason(service) !== "hook") return;
  const hookId = findHold(store, service)?.hookId ?? "";
  const message = describeHookWait(hookId === "" ? undefined : findObstacle(store, hookId));
  if (message === service.updateStatus.message) return;
  const updateStatus = { ...service.updateStatus, message };
  store.update((transaction) => updateService(transaction, service, { updateStatus }));
}
