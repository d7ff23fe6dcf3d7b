import { isEqual } from "@swarmkit/spec";
import { isCronJob } from "@swarmkit/spec/releases";
import type { NamesById } from "../../format/names.ts";
import { describeNextRun } from "../../format/next-run.ts";
import { toPrintable } from "../../format/printable.ts";
import { describeCounts, formatCounts, formatLive, listPending } from "../../format/rollout.ts";
import { highlight, marks, messageStyle, withShortDigests } from "../../format/style.ts";
import type { Replicas, Step } from "../../view-model/steps.ts";
import type { CommandContext } from "../command/context.ts";
import type { Progress } from "../rollout/rollout.ts";
import type { WatchedService } from "../rollout/watched-service.ts";
import { PullWatch } from "./pull-watch.ts";

/** Maximum number of live lines on a terminal. */
const liveRowsMax = 22;
const pendingStepsMax = 3;
/** Minimum interval between redraws, in milliseconds. */
const frameMs = 100;
/** Maximum interval, because the time and the pulls advance without any event. */
const tickMs = 500;
const waitingHint =
  "Waiting until the tasks are running. Use --timeout 60s to limit the wait, or press Ctrl-C to stop waiting; the service is not affected";
/** For the verdicts with which the count alone would mislead. */
const countRemarks: Readonly<Partial<Record<Progress["verdict"]["kind"], string>>> = {
  "rolled-back": " (rolled back)",
  "stop-refused": " (and an old task that cannot stop)",
};

const eventStyle = withShortDigests(messageStyle);
const liveStyle = highlight({ dim: /^ {2}.+/ });

/**
 * Reports the progress of a rollout, one line per task event. On a terminal, progress lines are redrawn in place and
 * only problems stay on screen.
 */
export class RolloutOutput {
  readonly #context: CommandContext;
  readonly #options: { readonly nodeNames: NamesById; readonly isQuiet: boolean };
  readonly #pulls: PullWatch;
  #lastFrameMs = -Infinity;
  #frameDueMs = Infinity;
  #isHinted = false;
  readonly #replicas = new Map<string, Replicas>();
  readonly #warned = new Set<string>();
  /** The IDs of the services that had to be waited for. */
  readonly #awaited = new Set<string>();

  constructor(
    context: CommandContext,
    options: { readonly nodeNames: NamesById; readonly isQuiet: boolean },
  ) {
    this.#context = context;
    this.#options = options;
    this.#pulls = new PullWatch(context);
  }

  /** When to call `draw` again, even if nothing has changed. */
  get frameDueMs(): number {
    return this.#frameDueMs;
  }

  /** Reports a line that is not about a specific task. */
  say(text: string): void {
    if (!this.#options.isQuiet) this.#print([{ kind: "info", text }], [text]);
  }

  /** Prints new task events. On a terminal, only problems are printed. */
  report({ events, obstacle, verdict, warnings = [] }: Progress): void {
    for (const warning of warnings) this.#warnOnce(warning);
    if (this.#options.isQuiet) {
      // Such a wait is no progress, and would look like a command that hangs.
      if (verdict.kind === "under-way" && obstacle !== undefined) this.#warnOnce(obstacle);
      return;
    }
    const shown = this.#context.terminal
      ? events.filter((it) => it.isProblem && !it.isRoutine)
      : events;
    const steps = events.map(
      ({ isProblem, isRoutine, text }): Step => ({
        kind: isProblem && !isRoutine ? "info" : "progress",
        text,
      }),
    );
    this.#print(steps, [...shown.map(({ text }) => text), ...this.#takeHint(shown)]);
  }

  /** Prints the final count of a service's tasks. A terminal does not list a service that was already fine. */
  conclude(watched: WatchedService): void {
    const { id, isUnchanged, progress, view } = watched;
    const { now, terminal } = this.#context;
    const service = view?.service;
    if (this.#options.isQuiet || service === undefined || progress.instances === undefined) return;
    // A cron job has no tasks of its own.
    const nextRun = isCronJob(service.spec) ? describeNextRun(service, now()) : "";
    const text = nextRun || formatCounts(service, progress.instances);
    const steps = nextRun ? [{ kind: "info", text } as const] : this.#takeReplicas(watched);
    const { kind } = progress.verdict;
    const outcome = countRemarks[kind] ?? "";
    if (terminal === undefined) this.#print(steps, [text]);
    else if (kind !== "done") this.#print(steps, [`${marks.bad} ${text}${outcome}`]);
    else if (!isUnchanged || this.#awaited.has(id)) this.#print(steps, [`${marks.good} ${text}`]);
  }

  /** Shows the services that are not done, with the tasks that they are waiting for. */
  draw(all: readonly WatchedService[]): void {
    const { conclude, now, report, terminal } = this.#context;
    // A pipe shows nothing live, so its wait need not wake up for frames.
    if (this.#options.isQuiet || (terminal ?? conclude) === undefined) return;
    const nowMs = now();
    if (nowMs < this.#lastFrameMs + frameMs) {
      this.#frameDueMs = this.#lastFrameMs + frameMs;
      return;
    }
    this.#lastFrameMs = nowMs;
    this.#frameDueMs = nowMs + tickMs;
    const pending = all.filter(({ progress }) => progress.verdict.kind === "under-way");
    for (const { id } of pending) this.#awaited.add(id);
    report(pending.flatMap((watched) => this.#takeReplicas(watched)));
    terminal?.showLive(this.#toFrame(pending, Math.min(liveRowsMax, terminal.rows - 1)), liveStyle);
  }

  /** Clears the live lines. */
  finish(): void {
    this.#frameDueMs = Infinity;
    this.#pulls.reset();
    if (!this.#options.isQuiet) this.#context.terminal?.showLive([]);
  }

  #warnOnce(warning: string): void {
    if (this.#warned.has(warning)) return;
    this.#warned.add(warning);
    this.#print([{ kind: "warning", text: warning }], [`Warning: ${toPrintable(warning)}`]);
  }

  #print(steps: readonly Step[], lines: readonly string[]): void {
    const tell = lines.map((line) => `${line}\n`).join("");
    this.#context.report(steps, { tell, style: eventStyle });
  }

  /** Returns nothing if the service's step has not changed since the last call. */
  #takeReplicas({ id, name, progress, view }: WatchedService): readonly Replicas[] {
    const { instances, places, verdict } = progress;
    if (view?.service === undefined || instances === undefined) return [];
    const { pending, ready, wanted = ready + pending.length } = instances;
    const step: Replicas = {
      kind: "replicas",
      service: name,
      state: verdict.kind === "under-way" || verdict.kind === "done" ? verdict.kind : "failed",
      ready,
      wanted,
      text: describeCounts(view.service, instances),
      pending: listPending(view.service, instances, {
        rows: pendingStepsMax,
        nodeNames: this.#options.nodeNames,
        places,
        describePull: (task) => this.#pulls.describe(task),
      }).shown,
    };
    if (isEqual(step, this.#replicas.get(id))) return [];
    this.#replicas.set(id, step);
    return [step];
  }

  /** Returns a one-time hint about --timeout when the wait may never finish, which would hang a script. */
  #takeHint(events: Progress["events"]): readonly string[] {
    if (this.#isHinted || this.#context.timeoutMs !== undefined) return [];
    this.#isHinted = events.some(({ isWaiting }) => isWaiting === true);
    return this.#isHinted ? [waitingHint] : [];
  }

  /** The services share the rows equally. */
  #toFrame(pending: readonly WatchedService[], rowsMax: number): readonly string[] {
    const shown = pending.length > rowsMax ? pending.slice(0, Math.max(0, rowsMax - 1)) : pending;
    const lines = shown.flatMap(({ addedMs, progress: { instances, places }, view }) =>
      view?.service === undefined || instances === undefined
        ? []
        : formatLive(view.service, instances, {
            // The heading and the count of further tasks take a row each.
            rows: Math.floor(rowsMax / pending.length) - 2,
            nodeNames: this.#options.nodeNames,
            places,
            elapsedMs: this.#context.now() - addedMs,
            describePull: (task) => this.#pulls.describe(task),
          }),
    );
    const hidden = pending.length - shown.length;
    return hidden === 0 ? lines : [...lines, `and ${hidden} more services`];
  }
}
