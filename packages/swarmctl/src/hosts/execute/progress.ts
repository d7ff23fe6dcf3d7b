import { formatAdvice } from "@swarmkit/spec/text";
import { toPrintable } from "../../format/printable.ts";
import type { CommandContext } from "../../operations/command/context.ts";
import { LiveArea } from "../../operations/live-area.ts";

/**
 * Reports progress on hosts. On a terminal, a status line updates in place, with permanent messages printed above it.
 */
export class Progress {
  readonly #context: Pick<CommandContext, "tell" | "terminal">;
  readonly #area: LiveArea;
  readonly #total: number;
  readonly #atWork = new Map<string, string>();
  readonly #done = new Set<string>();

  constructor(context: Pick<CommandContext, "outputs" | "tell" | "terminal">, total: number) {
    this.#context = context;
    this.#area = new LiveArea(context.outputs.stderr);
    this.#total = total;
  }

  /** Shows the host's current step while `work` runs. */
  async during<T>(host: string, step: string, work: () => Promise<T>): Promise<T> {
    this.#atWork.set(host, step);
    this.#draw([]);
    try {
      return await work();
    } finally {
      this.#atWork.delete(host);
      this.#draw([]);
    }
  }

  /** Prints a permanent message about a host. */
  say(host: string, text: string, remedy = ""): void {
    this.#draw(formatAdvice({ cause: `${host}: ${text}`, remedy }).split("\n"));
  }

  finish(host: string): void {
    this.#done.add(host);
    this.#draw([]);
  }

  /** Clears the status line. */
  close(): void {
    this.#atWork.clear();
    if (this.#context.terminal !== undefined) this.#area.draw([], []);
  }

  #draw(above: readonly string[]): void {
    const { tell, terminal } = this.#context;
    if (terminal === undefined) {
      for (const line of above) tell(`${line}\n`);
      return;
    }
    const steps = [...this.#atWork].map(([host, step]) => `${host} (${step})`);
    const line = `${this.#done.size} of ${this.#total} done: ${steps.join(", ")}`;
    const shown = toPrintable(line).slice(0, terminal.columns - 1);
    this.#area.draw(above, steps.length === 0 ? [] : [shown]);
  }
}
