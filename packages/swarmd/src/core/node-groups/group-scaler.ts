// Decides which dry runs a group with a minimum and a maximum needs, and turns their results into advice.
import { isWanted } from "@swarmkit/spec";
import type { Millis } from "../lib/time.ts";
import { machineRecords } from "../records/node-groups.ts";
import { listRecords } from "../records/records.ts";
import { type Census, isInMaintenance, isReady, type Member } from "./census.ts";
import { listLiveTasks } from "./drain-progress.ts";
import type { CapacityJob, GroupResult } from "./jobs.ts";
import { Protection } from "./protection.ts";
import { callsMax } from "./provider-calls.ts";

/** A task counts as waiting once two checks have seen it. */
const checkIntervalMs: Millis = 5000;
/** A dry run scans the swarm, so one that found no use for a node is not repeated for the same tasks at every check. */
const futileMs: Millis = 60_000;
const shrinkChecksPerPeriod = 4;
const candidatesMax = 10;
const failedDrainPauseMs: Millis = 3_600_000;

export interface Advice {
  readonly growBy: number;
  readonly spareNodeId?: string;
}

export class GroupScaler {
  #advice: Advice = { growBy: 0 };
  #checkAt: Millis = 0;
  #pendingIds: ReadonlySet<string> = new Set();
  #futile = { taskIds: new Set<string>(), until: 0 };
  #shrinkCheckAt: Millis = 0;
  #pausedUntil: Millis = 0;
  /** The nodes that the current round has found to be needed. */
  readonly #needed = new Set<string>();
  /** Since when every round has found a spare node. */
  #spareSince: Millis | undefined;

  takeAdvice(): Advice {
    const advice = this.#advice;
    this.#advice = { growBy: 0 };
    return advice;
  }

  drainFailed(now: Millis): void {
    this.#pausedUntil = now + failedDrainPauseMs;
  }

  isPaused(now: Millis): boolean {
    return now < this.#pausedUntil;
  }

  resume(): void {
    this.#pausedUntil = 0;
  }

  plan(census: Census, now: Millis): readonly CapacityJob[] {
    if (census.size <= census.min) this.#spareSince = undefined;
    if (census.min === census.group.max || now < this.#checkAt) return [];
    this.#checkAt = now + checkIntervalMs;
    const job = this.#planGrowth(census, now) ?? this.#planShrinking(census, now);
    return job === undefined ? [] : [job];
  }

  finished(job: CapacityJob, { names = [] }: GroupResult, now: Millis): void {
    if (job.kind === "grow") {
      this.#advice = { growBy: names.length };
      if (names.length > 0) this.#spareSince = undefined;
      else this.#futile = { taskIds: new Set(job.taskIds), until: now + futileMs };
    } else if (names.length === 0) this.#needed.add(job.nodeId);
    else {
      this.#spareSince ??= now;
      const isDue = now - this.#spareSince >= job.group.shrinkAfterMs;
      if (isDue) this.#advice = { growBy: 0, spareNodeId: job.nodeId };
      this.#endRound(now, isDue ? 0 : job.group.shrinkAfterMs);
    }
  }

  #planGrowth({ group, size, view }: Census, now: Millis): CapacityJob | undefined {
    const pendingIds = view
      .find("task", { by: "task-state", state: "PENDING" })
      .filter((task) => isWanted(task) && task.nodeId === "")
      .map(({ id }) => id);
    const taskIds = pendingIds.filter((id) => this.#pendingIds.has(id));
    this.#pendingIds = new Set(pendingIds);
    const countMax = Math.min(group.max - size, callsMax);
    const isNews = taskIds.some((id) => now >= this.#futile.until || !this.#futile.taskIds.has(id));
    return isNews && countMax > 0 && group.template !== ""
      ? { kind: "grow", group, taskIds, countMax }
      : undefined;
  }

  #planShrinking(census: Census, now: Millis): CapacityJob | undefined {
    const { group, view } = census;
    if (now < this.#shrinkCheckAt || this.isPaused(now) || census.size <= census.min)
      return undefined;
    // Two drains, even in different groups, would count on the same free capacity.
    const isBusy =
      census.inPhase("joining", "deleting").length > 0 ||
      [...listRecords(view, machineRecords).values()].some(
        ({ nodeId, phase }) =>
          phase === "draining" &&
          isReady(view.get("node", nodeId)) &&
          listLiveTasks(view, nodeId).length > 0,
      );
    if (isBusy) return undefined;
    const load = ({ nodeId }: Member): number => listLiveTasks(view, nodeId).length;
    const [next] = listShrinkable(census)
      .filter(({ nodeId }) => !this.#needed.has(nodeId))
      .sort((left, right) => load(left) - load(right));
    if (next !== undefined && this.#needed.size < candidatesMax)
      return { kind: "shrink", group, nodeId: next.nodeId };
    this.#spareSince = undefined;
    this.#endRound(now, group.shrinkAfterMs);
    return undefined;
  }

  #endRound(now: Millis, periodMs: Millis): void {
    this.#needed.clear();
    this.#shrinkCheckAt = now + periodMs / shrinkChecksPerPeriod;
  }
}

export function listShrinkable(census: Census): readonly Member[] {
  const protection = new Protection(census.view);
  return census
    .withNodes("member")
    .filter((machine) => isReady(machine.node) && !isInMaintenance(machine))
    .filter(
      (machine) => !(protection.explain(machine) ?? protection.explainDisruption(machine.node)),
    );
}
