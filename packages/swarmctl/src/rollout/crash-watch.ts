// Tells a crash loop from a slow start. Between two crashes a task is RUNNING, so the state of one moment proves nothing.
import type { Service, Task } from "@swarmkit/proto/types";
import { isOfThisRun, isWanted } from "@swarmkit/spec";
import { toMs } from "../format/time.ts";
import { findPrevious } from "./count-instances.ts";
import { monitorMs, type Verdict } from "./judge.ts";
import type { Progress } from "./rollout.ts";
import type { ServiceView } from "./service-view.ts";

/** Consecutive crashes in one slot that make a loop. */
const crashesMin = 3;
/** Many applications exit until their database accepts connections, so a loop must also last this long. */
const loopMsMin = 30_000;
/** A task that crashed within this time of its creation did not start properly: its successor must outlive it. */
const shortLifeMsMax = 60_000;
/** How far this machine's clock may be ahead of the nodes' before a recent restart is taken for an old one. */
const clockSkewMsMax = 300_000;

interface Streak {
  count: number;
  readonly sinceMs: number;
}

export class CrashWatch {
  /** By slot, or by node for global services. */
  readonly #streaks = new Map<number | string, Streak>();
  /** The crashed tasks at the last look; undefined before the first. */
  #known: ReadonlySet<string> | undefined;
  /** For running tasks that follow a crash: when they have run long enough. */
  #provenAt: ReadonlyMap<string, number> = new Map();
  #lastCrash: Task | undefined;

  /** Whether a task is crashing, and no successor has proved itself yet. */
  get isCrashing(): boolean {
    return this.#streaks.size > 0;
  }

  /** The newest task that has crashed. */
  get lastCrash(): Task | undefined {
    return this.#lastCrash;
  }

  /** Corrects the verdict. Time before `excusedUntilMs` does not count towards a loop. */
  judge(
    view: ServiceView,
    { verdict, places }: Progress,
    { nowMs, excusedUntilMs }: { readonly nowMs: number; readonly excusedUntilMs: number },
  ): Verdict {
    const { service } = view;
    if (service === undefined) return verdict;
    const isCrash = (task: Task): boolean => view.isUpToDate(task) && hasCrashed(task, service);
    const provenAtMs = this.#noteRestarts(service, places, isCrash, nowMs);
    const fresh = this.#noteCrashes(places, isCrash, nowMs);
    if (verdict.kind !== "under-way" && verdict.kind !== "done") return verdict;
    const loopMs = Math.max(loopMsMin, monitorMs(service));
    const loop = fresh.find(
      ({ count, sinceMs }) =>
        count >= crashesMin && nowMs - Math.max(sinceMs, excusedUntilMs) >= loopMs,
    );
    // A rollback has an outcome of its own, which says more.
    const isRollingBack = service.updateStatus?.state === "ROLLBACK_STARTED";
    if (loop !== undefined && !isRollingBack) return this.#toCrashLoop(loop);
    if (verdict.kind === "under-way") return verdict;
    if (nowMs < provenAtMs) return { kind: "under-way", checkAtMs: provenAtMs };
    this.#streaks.clear();
    return verdict;
  }

  /** Returns when the last restarted task has run long enough. */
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

  /** Returns the streaks that have just grown. Crashes from before the wait count, but cannot end it. */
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
    const last = state === "COMPLETE" ? "exit code 0, followed by a restart" : err || state;
    return { kind: "crash-loop", why: `its task has stopped at least ${count} times (${last})` };
  }
}

/** A service's command that exits with 0 and is restarted at once is as broken as one that fails. */
function hasCrashed(task: Task, service: Service): boolean {
  const { state } = task.status;
  if (state === "COMPLETE") return service.jobStatus === undefined;
  return (state === "FAILED" || state === "REJECTED") && isOfThisRun(task, service);
}

function findProofTime(service: Service, running: Task, previous: Task, nowMs: number): number {
  const lifeMs = toMs(previous.status.timestamp) - toMs(previous.meta.createdAt);
  // Some workers exit with 0 after each batch, and are meant to be restarted.
  const wasShort = previous.status.state !== "COMPLETE" && lifeMs > 0 && lifeMs <= shortLifeMsMax;
  const proofMs = monitorMs(service) + (wasShort ? lifeMs : 0);
  const isOld = nowMs - toMs(running.status.timestamp) > proofMs + clockSkewMsMax;
  return isOld ? nowMs : nowMs + proofMs;
}
