import { formatAdvice } from "@swarmkit/spec/text";
import type { CommandContext } from "../../operations/command/context.ts";

/**
 * Reports progress on hosts. On a terminal, a status line updates in place, with permanent messages printed above it.
 */
export class Progress {
  readonly #context: Pick<CommandContext, "tell" | "terminal">;
  readonly #total: number;
  readonly #atWork = new Map<string, string>();
  readonly #done = new Set<string>();

  constructor(context: Pick<CommandContext, "tell" | "terminal">, total: number) {
    this.#context = context;
    this.#total = total;
  }

  /** Shows the host's current step while `work` runs. */
  async during<T>(host: string, step: string, work: () => Promise<T>): Promise<T> {
    this.#atWork.set(host, step);
    this.#draw();
    try {
      return await work();
    } finally {
      this.#atWork.delete(host);
      this.#draw();
    }
  }

  /** Prints a permanent message about a host. */
  say(host: string, text: string, remedy = ""): void {
    this.#context.tell(`${formatAdvice({ cause: `${host}: ${text}`, remedy })}\n`);
  }

  finish(host: string): void {
    this.#done.add(host);
    this.#draw();
  }

  /** Clears the status line. */
  close(): void {
    this.#atWork.clear();
    this.#draw();
  }

  #draw(): void {
    const steps = [...this.#atWork].map(([host, step]) => `${host} (${step})`);
    const line = `${this.#done.size} of ${this.#total} done: ${steps.join(", ")}`;
    this.#context.terminal?.showLive(steps.length === 0 ? [] : [line]);
  }
}
