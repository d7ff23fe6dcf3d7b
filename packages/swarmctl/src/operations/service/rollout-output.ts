import type { Service } from "@swarmkit/proto/types";
import { isCronJob } from "@swarmkit/spec/releases";
import type { NamesById } from "../../format/names.ts";
import { describeNextRun } from "../../format/next-run.ts";
import { toPrintable } from "../../format/printable.ts";
import { formatCounts, formatLive } from "../../format/rollout.ts";
import type { CommandContext } from "../command/context.ts";
import { LiveArea } from "../live-area.ts";
import type { Progress } from "../rollout/rollout.ts";

/** Maximum number of in-progress task lines shown on a terminal. */
const liveRowsMax = 20;
/** Minimum interval between redraws, in milliseconds. */
const frameMs = 100;
const waitingHint =
  "Waiting until the tasks are running. Use --timeout 60s to limit the wait, or press Ctrl-C to stop waiting; the service is not affected";

/**
 * Prints the progress of a rollout, one line per task event. On a terminal, progress lines are redrawn in place and
 * only problems stay on screen.
 */
export class RolloutOutput {
  readonly #context: CommandContext;
  readonly #options: { readonly nodeNames: NamesById; readonly isQuiet: boolean };
  readonly #live: LiveArea | undefined;
  #lastFrameMs = -Infinity;
  /** Permanent lines to print with the next frame. */
  #lasting: string[] = [];
  #frameDueMs = Infinity;
  #isHinted = false;
  readonly #warned = new Set<string>();

  constructor(
    context: CommandContext,
    options: { readonly nodeNames: NamesById; readonly isQuiet: boolean },
  ) {
    this.#context = context;
    this.#options = options;
    this.#live = context.terminal && new LiveArea(context.outputs.stderr);
  }

  /** When to redraw, if the last frame was skipped by the rate limit. */
  get frameDueMs(): number {
    return this.#frameDueMs;
  }

  /** Prints a line that is not about a specific task. */
  say(line: string): void {
    if (this.#options.isQuiet) return;
    if (this.#live === undefined) this.#context.tell(`${line}\n`);
    else this.#live.draw([line], []);
  }

  /** Prints new task events. On a terminal, only problems are printed, with the next frame. */
  report({ events, obstacle, verdict, warnings = [] }: Progress): void {
    for (const warning of warnings) this.#warnOnce(warning);
    if (this.#options.isQuiet) {
      // Such a wait is no progress, and would look like a command that hangs.
      if (verdict.kind === "under-way" && obstacle !== undefined) this.#warnOnce(obstacle);
      return;
    }
    const shown = this.#live === undefined ? events : events.filter(({ isProblem }) => isProblem);
    this.#print([...shown.map(({ text }) => text), ...this.#takeHint(events)]);
  }

  /** Prints the final count of a service's tasks. */
  conclude(service: Service | undefined, { instances }: Progress): void {
    if (this.#options.isQuiet || service === undefined || instances === undefined) return;
    // A cron job has no tasks of its own.
    const nextRun = isCronJob(service.spec) ? describeNextRun(service, this.#context.now()) : "";
    this.#print([nextRun.trimEnd() || formatCounts(service, instances)]);
  }

  /** On a terminal, draws the tasks that the service is still waiting for. */
  draw(service: Service | undefined, progress: Progress): void {
    if (this.#options.isQuiet || this.#live === undefined) return;
    const nowMs = this.#context.now();
    if (nowMs < this.#lastFrameMs + frameMs) {
      this.#frameDueMs = this.#lastFrameMs + frameMs;
      return;
    }
    this.#lastFrameMs = nowMs;
    this.#flush(this.#frame(service, progress));
  }

  /** Clears the live area. */
  finish(): void {
    if (!this.#options.isQuiet) this.#flush([]);
  }

  #warnOnce(warning: string): void {
    if (this.#warned.has(warning)) return;
    this.#warned.add(warning);
    const line = `Warning: ${toPrintable(warning)}`;
    if (this.#options.isQuiet) this.#context.tell(`${line}\n`);
    else this.#print([line]);
  }

  #print(lines: readonly string[]): void {
    if (this.#live === undefined) this.#context.tell(lines.map((line) => `${line}\n`).join(""));
    else this.#lasting.push(...lines);
  }

  #flush(frame: readonly string[]): void {
    this.#frameDueMs = Infinity;
    this.#live?.draw(this.#lasting, frame);
    this.#lasting = [];
  }

  /** Returns a one-time hint about --timeout when the wait may never finish, which would hang a script. */
  #takeHint(events: Progress["events"]): readonly string[] {
    if (this.#isHinted || this.#context.timeoutMs !== undefined) return [];
    this.#isHinted = events.some(({ isWaiting }) => isWaiting === true);
    return this.#isHinted ? [waitingHint] : [];
  }

  #frame(service: Service | undefined, { instances, places }: Progress): readonly string[] {
    const { terminal } = this.#context;
    if (service === undefined || instances === undefined || terminal === undefined) return [];
    const rows = Math.min(liveRowsMax, terminal.rows - 3);
    return formatLive(service, instances, {
      ...terminal,
      rows,
      nodeNames: this.#options.nodeNames,
      places,
    });
  }
}
