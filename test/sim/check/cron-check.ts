// Checks that each scheduled time of a cron job gets exactly one run or a recorded skip, and that runs overlap only if
// the job allows it. The simulated schedules have the form `*/N * * * * *`, so the check needs no cron library.
import {
  type CronRecord,
  cronOverlapPolicy,
  cronRecords,
  type RunRecord,
  runRecords,
} from "../../../packages/spec/src/releases/index.ts";
import { changedKey } from "../../../packages/swarmd/src/core/records/records.ts";
import type { Commit, StoreEvent } from "../../../packages/swarmd/src/core/store/types.ts";
import { Violation } from "../engine/world.ts";

export class CronCheck {
  /** By the ID of the cron job. */
  readonly #lastPlanned = new Map<string, number>();
  readonly #running = new Map<string, Set<string>>();
  readonly #overlapping = new Set<string>();

  take({ events }: Commit): void {
    const started = events.flatMap((event) =>
      event.kind === "create" ? (toRun(event) ?? []) : [],
    );
    for (const event of events) {
      if (
        event.table === "service" &&
        event.object.spec.annotations.labels[cronOverlapPolicy.label] === "allow"
      ) {
        this.#overlapping.add(event.object.id);
      }
      const run = toRun(event);
      if (run !== undefined) this.#sawRun(run, event.kind);
      const id = changedKey(event, cronRecords);
      if (id === undefined || event.table !== "resource" || event.kind !== "update") continue;
      const own = started.filter(({ ownerId }) => ownerId === id);
      expectAccounted(cronRecords.read(event.old), cronRecords.read(event.object), own);
    }
  }

  #sawRun(
    { name, ownerId, plannedAt, result, serviceId }: RunRecord,
    kind: StoreEvent["kind"],
  ): void {
    if (kind === "create" && plannedAt !== 0) {
      if (plannedAt <= (this.#lastPlanned.get(ownerId) ?? 0)) {
        throw new Violation("no doubled run", `${name} is for a time that has already had a run`);
      }
      this.#lastPlanned.set(ownerId, plannedAt);
    }
    const running = this.#running.get(ownerId) ?? new Set();
    this.#running.set(ownerId, running);
    if (kind !== "remove" && result === "running") running.add(serviceId);
    else running.delete(serviceId);
    if (running.size > 1 && !this.#overlapping.has(ownerId)) {
      throw new Violation("no overlap", `${name} runs beside another run`);
    }
  }
}

function expectAccounted(old: CronRecord, record: CronRecord, started: readonly RunRecord[]): void {
  const periodMs = Number(/\d+/.exec(record.expression)?.[0]) * 1000;
  const { lastAt, nextAt, skippedAt } = record;
  const isHandled = skippedAt === lastAt || started.some(({ plannedAt }) => plannedAt === lastAt);
  const isGapRecorded = lastAt <= old.nextAt || skippedAt >= old.nextAt;
  if (isHandled && isGapRecorded && nextAt <= lastAt + periodMs) return;
  throw new Violation(
    "no lost run",
    `a time from ${old.nextAt} to before ${nextAt} has no run and no recorded skip`,
  );
}

function toRun(event: StoreEvent): RunRecord | undefined {
  return event.table === "resource" && event.object.kind === runRecords.kind
    ? runRecords.read(event.object)
    : undefined;
}
