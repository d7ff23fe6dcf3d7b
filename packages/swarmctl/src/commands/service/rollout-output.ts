import type { Service } from "@swarmkit/proto/types";
import type { CommandContext } from "../../context.ts";
import type { NamesById } from "../../format/names.ts";
import { formatCounts, formatLive } from "../../format/rollout.ts";
import { LiveArea } from "../../live-area.ts";
import type { Progress } from "../../rollout/rollout.ts";

/** Most lines of tasks on their way that a terminal shows at a time. */
const liveRowsMax = 20;
/** A terminal is written to no more often than this, in milliseconds. */
const frameMs = 100;
const waitingHint =
  "This command waits until they run: --timeout 60s would limit that, and Ctrl-C ends it; the service stays";

/**
 * Says how a service comes along: a line for each task, or, on a terminal, lines that change, and one for good
 * for each problem.
 */
export class RolloutOutput {
  readonly #context: CommandContext;
  readonly #options: { readonly nodeNames: NamesById; readonly isQuiet: boolean };
  readonly #live: LiveArea | undefined;
  #lastFrameMs = -Infinity;
  /** What the next frame leaves behind for good. */
  #lasting: string[] = [];
  #frameDueMs = Infinity;
  #isHinted = false;

  constructor(
    context: CommandContext,
    options: { readonly nodeNames: NamesById; readonly isQuiet: boolean },
  ) {
    this.#context = context;
    this.#options = options;
    this.#live = context.terminal && new LiveArea(context.outputs.stderr);
  }

  /** When to show the same once more, since this time it came too soon after the last. */
  get frameDueMs(): number {
    return this.#frameDueMs;
  }

  /** Says a line that has to do with no task. */
  say(line: string): void {
    if (this.#options.isQuiet) return;
    if (this.#live === undefined) this.#context.tell(`${line}\n`);
    else this.#live.draw([line], []);
  }

  /** Prints what is new about a service's tasks. On a terminal only problems stay, from the next frame on. */
  report({ news }: Progress): void {
    if (this.#options.isQuiet) return;
    const shown = this.#live === undefined ? news : news.filter(({ isProblem }) => isProblem);
    this.#print([...shown.map(({ text }) => text), ...this.#takeHint(news)]);
  }

  /** Prints the final count of a service's tasks. */
  conclude(service: Service | undefined, { instances }: Progress): void {
    if (this.#options.isQuiet || service === undefined || instances === undefined) return;
    this.#print([formatCounts(service, instances)]);
  }

  /** Draws the tasks that a service still waits for, on a terminal. */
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

  /** Ends the lines that change. */
  finish(): void {
    if (!this.#options.isQuiet) this.#flush([]);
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

  /** The way out, once, when something may never come about: a script would wait with us. */
  #takeHint(news: Progress["news"]): readonly string[] {
    if (this.#isHinted || this.#context.timeoutMs !== undefined) return [];
    this.#isHinted = news.some(({ isWaiting }) => isWaiting === true);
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
