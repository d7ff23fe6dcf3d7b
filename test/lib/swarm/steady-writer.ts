// Writes to a swarm at a steady rate through its managers in round-robin order. Like swarmctl, it opens a new
// connection for each write. A write fails over to the next manager only if connecting fails, so it is never sent
// twice.
import { setTimeout as pause } from "node:timers/promises";
import { ControlCaller } from "../../../scripts/lib/swarm/control-caller.ts";

const pauseMs = 50;
const timeoutMs = 10_000;

export interface WriteCounts {
  readonly done: number;
  readonly failures: readonly string[];
}

export class SteadyWriter {
  readonly #sockets: readonly string[];
  readonly #counts: Promise<WriteCounts>;
  #isStopping = false;

  /** Creates configs whose names begin with `prefix`. */
  constructor(controlSockets: readonly string[], prefix: string) {
    this.#sockets = controlSockets;
    this.#counts = this.#run(prefix);
  }

  stop(): Promise<WriteCounts> {
    this.#isStopping = true;
    return this.#counts;
  }

  async #run(prefix: string): Promise<WriteCounts> {
    const failures: string[] = [];
    let count = 0;
    for (; !this.#isStopping; count += 1) {
      const failure = await this.#write(`${prefix}-${count}`, count % this.#sockets.length);
      if (failure !== undefined) failures.push(`${new Date().toISOString()} ${failure}`);
      await pause(pauseMs);
    }
    return { done: count - failures.length, failures };
  }

  async #write(name: string, first: number): Promise<string | undefined> {
    const spec = { annotations: { name }, data: Buffer.from(name) };
    for (const socketPath of [...this.#sockets.slice(first), ...this.#sockets.slice(0, first)]) {
      const caller = new ControlCaller({ socketPath, timeoutMs });
      const end = await caller.call("CreateConfig", { spec });
      caller.close();
      if (end.kind === "ok") return undefined;
      if (end.kind !== "not-sent") return `${socketPath}: ${end.message}`;
    }
    return "no manager takes connections";
  }
}
