// Tracks a service's rollout: which task events are new, and whether it has converged. Does no I/O, and the caller
// supplies the time.
import type { Task } from "@swarmkit/proto/types";
import { isCurrent, isGlobal, isWanted } from "@swarmkit/spec";
import { placeName, placeOf, type TasksByPlace } from "@swarmkit/spec/problems";
import type { NamesById } from "../../format/names.ts";
import { toPrintable } from "../../format/printable.ts";
import { describeTaskEvent, type TaskEvent } from "../../format/tasks/task-event.ts";
import { countInstances, type Instances } from "./count-instances.ts";
import { type Cause, explain, judge, type Verdict } from "./judge.ts";
import type { ServiceView } from "./service-view.ts";
import { judgeStops, listUnconfirmedStops } from "./stopping-tasks.ts";
import { describeDownNode, StrandedTasks } from "./stranded-tasks.ts";

export interface RolloutOptions {
  /** The service's version after the request. Older changes are not reported. */
  readonly sinceIndex: number;
  /** The user requested a rollback. */
  readonly isRollback: boolean;
  readonly isScaling?: boolean | undefined;
  readonly isUnchanged?: boolean | undefined;
  readonly nodeNames: NamesById;
  readonly nowMs: number;
}

/** A snapshot of a rollout. */
export interface Progress {
  readonly verdict: Verdict;
  readonly events: readonly TaskEvent[];
  readonly instances: Instances | undefined;
  /** All tasks by slot, or by node for a global service. */
  readonly places: TasksByPlace;
  /** Says which node or choice the rollout waits for. */
  readonly obstacle?: string | undefined;
  /** What the user must know although the rollout is done. */
  readonly warnings?: readonly string[];
}

/** Maximum number of lines remembered for deduplication. */
const saidMax = 100_000;

export class Rollout {
  readonly #options: RolloutOptions;
  /** Lines already reported. The replacements of a failed task tend to fail in the same way. */
  readonly #said = new Set<string>();
  readonly #stranded = new StrandedTasks();
  #running: ReadonlySet<string> = new Set();
  #lastStartMs: number | undefined;
  #rolledBackWhy: Cause | undefined;

  constructor(options: RolloutOptions) {
    this.#options = options;
  }

  /** Call after each change. With `awaitsOthers`, an unhealthy task has no deadline yet. */
  look(view: ServiceView, nowMs: number, awaitsOthers = false): Progress {
    const { service, tasks } = view;
    this.#noteStarts(tasks, nowMs);
    const { state, message = "" } = service?.updateStatus ?? {};
    // Only an update can fail by being rolled back.
    const isUpdate = !this.#options.isRollback && this.#options.isScaling !== true;
    if (state?.startsWith("ROLLBACK") === true && isUpdate) {
      this.#rolledBackWhy ??= explain(view, message);
    }
    const instances = service && countInstances(view, service);
    const judged = judge({
      view,
      instances,
      nowMs,
      beganMs: this.#options.nowMs,
      lastStartMs: this.#lastStartMs,
      rolledBackWhy: this.#rolledBackWhy,
      isScaling: this.#options.isScaling,
    });
    const verdict = this.#stranded.judge(view, judgeStops(view, judged), nowMs, awaitsOthers);
    const places = Map.groupBy(tasks, placeOf);
    const { obstacle } = this.#stranded;
    const warnings = verdict.kind === "done" ? listUnconfirmedStops(view) : [];
    const events = this.#takeEvents(view, places);
    return { verdict, instances, obstacle, warnings, places, events };
  }

  #noteStarts(tasks: readonly Task[], nowMs: number): void {
    const running = tasks.filter(({ status }) => status.state === "RUNNING");
    const isStart = (task: Task): boolean => this.#isNew(task) && !this.#running.has(task.id);
    if (running.some(isStart)) this.#lastStartMs = nowMs;
    this.#running = new Set(running.map(({ id }) => id));
  }

  #takeEvents(view: ServiceView, byPlace: TasksByPlace): readonly TaskEvent[] {
    const isByNode = view.service !== undefined && isGlobal(view.service.spec);
    const { nodeNames } = this.#options;
    const all: TaskEvent[] = [];
    // Tasks that are being replaced are not reported.
    for (const task of view.tasks.filter((candidate) => view.isUpToDate(candidate))) {
      const places = byPlace.get(placeOf(task)) ?? [];
      const downNode = isCurrent(task) ? view.findDownNode(task) : undefined;
      const event: TaskEvent | undefined = downNode
        ? {
            text: toPrintable(`${placeName(task, isByNode)} ${describeDownNode(downNode)}`),
            isProblem: true,
          }
        : describeTaskEvent(task, { isByNode, nodeNames, places });
      if (event === undefined || this.#said.has(event.text)) continue;
      // Report a task that was already stuck, because it still blocks the rollout.
      if (!this.#isNew(task) && !(event.isProblem && isWanted(task))) continue;
      const [oldest] = this.#said;
      if (this.#said.size >= saidMax && oldest !== undefined) this.#said.delete(oldest);
      this.#said.add(event.text);
      all.push(event);
    }
    return all;
  }

  #isNew({ meta }: Task): boolean {
    return meta.version.index > this.#options.sinceIndex;
  }
}
