// Distinguishes a crash loop from a slow start. A task is RUNNING between crashes, so a single observation proves
// nothing.
import type { Service, Task } from "@swarmkit/proto/types";
import { isOfThisRun, isWanted, restartDelay } from "@swarmkit/spec";
import { monitorMs } from "@swarmkit/spec/deployments";
import { shortenPortError } from "@swarmkit/spec/problems";
import { wireTexts } from "@swarmkit/spec/text";
import { toMs } from "../../format/time.ts";
import { findPrevious } from "./count-instances.ts";
import type { Verdict } from "./judge.ts";
import type { Progress } from "./rollout.ts";
import type { ServiceView } from "./service-view.ts";

/** Number of consecutive crashes in one slot that count as a loop. */
const crashesMin = 3;
/** Many applications exit until their database accepts connections, so a loop must also last this long. */
const loopMsMin = 30_000;
/**
 * A task that crashed this soon after its creation failed to start. Its replacement must run for longer than it did.
 */
const shortLifeMsMax = 60_000;
/** Tolerated clock skew. If the local clock is further ahead of the nodes, a recent restart looks like an old one. */
const clockSkewMsMax = 300_000;

interface Streak {
  count: number;
  readonly sinceMs: number;
}

/** What ends a wait. `first-unhealthy` is for a command that can return to containers that worked, while nothing serves. */
export type CrashLimit = "loop" | "first-unhealthy";

interface Moment {
  readonly nowMs: number;
  /** Time before this does not count toward a loop. */
  readonly excusedUntilMs: number;
  /** Another service is rolling out, and a health check may have failed because of that. */
  readonly awaitsOthers: boolean;
}

export class CrashWatch {
  readonly #limit: CrashLimit;
  /** By slot, or by node for global services. */
  readonly #streaks = new Map<number | string, Streak>();
  /** IDs of the tasks that had crashed at the last check. Undefined before the first check. */
  #known: ReadonlySet<string> | undefined;
  /** For each task that is running after a crash, the time at which it counts as stable. */
  #provenAt: ReadonlyMap<string, number> = new Map();
  #lastCrash: Task | undefined;

  constructor(limit: CrashLimit) {
    this.#limit = limit;
  }

  /** Whether a task has crashed and no replacement is stable yet. */
  get isCrashing(): boolean {
    return this.#streaks.size > 0;
  }

  /** The newest task that has crashed. */
  get lastCrash(): Task | undefined {
    return this.#lastCrash;
  }

  /** Adjusts the verdict for crashes. */
  judge(
    view: ServiceView,
    { verdict, places }: Progress,
    { nowMs, excusedUntilMs, awaitsOthers }: Moment,
  ): Verdict {
    const { service } = view;
    if (service === undefined) return verdict;
    const isCrash = (task: Task): boolean => view.isUpToDate(task) && hasCrashed(task, service);
    const provenAtMs = this.#noteRestarts(service, places, isCrash, nowMs);
    const fresh = this.#noteCrashes(places, isCrash, nowMs);
    if (verdict.kind !== "under-way" && verdict.kind !== "done") return verdict;
    const task = fresh.length > 0 && !awaitsOthers ? this.#lastCrash : undefined;
    // The task has used up its start period and retries, and each replacement would take as long.
    if (this.#limit === "first-unhealthy" && task && wireTexts.unhealthy.parse(task.status.err))
      return { kind: "failed", why: `its health check has failed (${task.status.err})`, task };
    const loopMs = Math.max(loopMsMin, monitorMs(service));
    const loop = fresh.find(
      ({ count, sinceMs }) =>
        count >= crashesMin && nowMs - Math.max(sinceMs, excusedUntilMs) >= loopMs,
    );
    // Let a rollback finish, because its outcome is more informative.
    const isRollingBack = service.updateStatus?.state === "ROLLBACK_STARTED";
    if (loop !== undefined && !isRollingBack) return this.#toCrashLoop(loop);
    if (verdict.kind === "under-way") return verdict;
    if (nowMs < provenAtMs) return { kind: "under-way", checkAtMs: provenAtMs };
    this.#streaks.clear();
    return verdict;
  }

  /** Returns the time at which all restarted tasks count as stable. */
  #noteRestarts(
    service: Service,
    places: Progress["places"],
    isCrash: (task: Task) => boolean,
    nowMs: number,
  ): number {
    const provenAt = new Map<string, number>();
    let latestMs = -Infinity;
    for (const tasks of places.values()) {
      const running = tasks.find((task) => isWanted(task) && task.status.state === "RUNNING");
      const previous = running && findPrevious(running, tasks);
      if (running === undefined || previous === undefined || !isCrash(previous)) continue;
      const atMs =
        this.#provenAt.get(running.id) ?? findProofTime(service, running, previous, nowMs);
      provenAt.set(running.id, atMs);
      latestMs = Math.max(latestMs, atMs);
    }
    this.#provenAt = provenAt;
    return latestMs;
  }

  /** Returns the streaks that just grew. Crashes from before the wait are counted, but cannot end it on their own. */
  #noteCrashes(
    places: Progress["places"],
    isCrash: (task: Task) => boolean,
    nowMs: number,
  ): readonly Streak[] {
    const known = new Set<string>();
    const fresh: Streak[] = [];
    for (const [place, tasks] of places) {
      for (const task of tasks.filter(isCrash)) {
        known.add(task.id);
        if (this.#known?.has(task.id) === true) continue;
        const streak = this.#streaks.get(place) ?? { count: 0, sinceMs: nowMs };
        streak.count += 1;
        this.#streaks.set(place, streak);
        if (this.#known !== undefined) fresh.push(streak);
        const last = this.#lastCrash;
        if (last === undefined || toMs(task.meta.createdAt) >= toMs(last.meta.createdAt)) {
          this.#lastCrash = task;
        }
      }
    }
    this.#known = known;
    return fresh;
  }

  #toCrashLoop({ count }: Streak): Verdict {
    const { err, state } = this.#lastCrash?.status ?? {};
    const last =
      state === "COMPLETE"
        ? "exit code 0, followed by a restart"
        : shortenPortError(err ?? "") || state;
    const why = `its task has stopped at least ${count} times (${last})`;
    return { kind: "crash-loop", why, task: this.#lastCrash };
  }
}

/** A service task that exits with 0 and is restarted immediately also counts as a crash. */
function hasCrashed(task: Task, service: Service): boolean {
  const { state } = task.status;
  if (state === "COMPLETE") return service.jobStatus === undefined;
  return (state === "FAILED" || state === "REJECTED") && isOfThisRun(task, service);
}

function findProofTime(service: Service, running: Task, previous: Task, nowMs: number): number {
  const lifeMs = toMs(previous.status.timestamp) - toMs(previous.meta.createdAt);
  // Some workers exit with 0 after each batch and are meant to be restarted. A command that exits at once is not one
  // of them, even if a busy node is slow to report its next exit.
  const wasBatch =
    previous.status.state === "COMPLETE" && lifeMs > restartDelay(previous) + monitorMs(service);
  const wasShort = !wasBatch && lifeMs > 0 && lifeMs <= shortLifeMsMax;
  const proofMs = monitorMs(service) + (wasShort ? lifeMs : 0);
  const isOld = nowMs - toMs(running.status.timestamp) > proofMs + clockSkewMsMax;
  return isOld ? nowMs : nowMs + proofMs;
}
