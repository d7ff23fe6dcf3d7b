// The state and latest verdict of one service that a command waits for. Does no I/O.

import type { Service, Task } from "@swarmkit/proto/types";
import { compareTaskStates, isUpdateUnderWay } from "@swarmkit/spec";
import { findBudgetWait, isLastingWait } from "@swarmkit/spec/budget-wait";
import { isInOvertime } from "@swarmkit/spec/health";
import type { WayBack } from "@swarmkit/spec/problems";
import { type CrashLimit, CrashWatch } from "./crash-watch.ts";
import type { Verdict } from "./judge.ts";
import { type Progress, Rollout, type RolloutOptions } from "./rollout.ts";
import type { ServiceView } from "./service-view.ts";

export class WatchedService {
  readonly id: string;
  readonly name: string;
  /** The command has not written the service. */
  readonly isUnchanged: boolean;
  readonly addedMs: number;
  /** Undefined if the service was removed. */
  view: ServiceView | undefined;
  /** An event has arrived since the last `look`. */
  hasChanged = true;
  /** The final task count has been printed. */
  isConcluded = false;
  /** The last line printed about a hold. */
  waiting: string | undefined;
  /** Loaded once the update waits for its promotion. */
  wayBack: WayBack | undefined;
  /** Another service is rolling out, and this one's health check may depend on it. */
  awaitsOthers = false;
  readonly #rollout: Rollout;
  readonly #crashes: CrashWatch | undefined;
  #progress: Progress = unknown({ kind: "under-way" });

  constructor(service: Service, options: RolloutOptions, crashLimit: CrashLimit | undefined) {
    this.id = service.id;
    this.name = service.spec.annotations.name;
    this.isUnchanged = options.isUnchanged === true;
    this.addedMs = options.nowMs;
    this.#rollout = new Rollout(options);
    this.#crashes = crashLimit && new CrashWatch(crashLimit);
  }

  get progress(): Progress {
    return this.#progress;
  }

  get lastCrash(): Task | undefined {
    return this.#crashes?.lastCrash;
  }

  /** When the verdict may change without an event. */
  get checkAtMs(): number {
    const { verdict } = this.#progress;
    return (verdict.kind === "under-way" ? verdict.checkAtMs : undefined) ?? Infinity;
  }

  /** Whether a node is pulling the image or waiting for the health check, with no crashes or overtime so far. */
  get isStarting(): boolean {
    if (this.#crashes?.isCrashing === true) return false;
    return (this.#progress.instances?.pending ?? []).some(
      ({ status }) =>
        compareTaskStates(status.state, "ASSIGNED") >= 0 &&
        compareTaskStates(status.state, "STARTING") <= 0 &&
        !isInOvertime(status),
    );
  }

  /** An update with an unscheduled task does not count, because that task may be waiting for an unhealthy dependency. */
  get isRollingOut(): boolean {
    if (this.isStarting) return true;
    const service = this.view?.service;
    if (service === undefined || !isUpdateUnderWay(service)) return false;
    const wait = findBudgetWait(service);
    if (wait !== undefined && isLastingWait(wait)) return false;
    return !this.#progress.instances?.pending.some(({ status }) => status.state === "PENDING");
  }

  /** Crashes before `excusedUntilMs` do not count toward a crash loop. */
  look(nowMs: number, excusedUntilMs: number): Progress {
    const { awaitsOthers, view } = this;
    this.hasChanged = false;
    if (view === undefined) {
      this.#progress = unknown({ kind: "removed" });
    } else {
      const progress = this.#rollout.look(view, nowMs, awaitsOthers);
      const verdict = this.#crashes?.judge(view, progress, { nowMs, excusedUntilMs, awaitsOthers });
      this.#progress = { ...progress, verdict: verdict ?? progress.verdict };
    }
    return this.#progress;
  }
}

function unknown(verdict: Verdict): Progress {
  return { verdict, events: [], instances: undefined, places: new Map() };
}
