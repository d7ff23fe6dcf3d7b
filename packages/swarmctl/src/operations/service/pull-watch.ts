// A task's status says nothing about its pull, so this asks the node. Unlike reports through the store, that costs
// nothing while nobody is watching.

import type { Task } from "@swarmkit/proto/types";
import { taskName } from "@swarmkit/spec";
import { formatTransfer } from "../../format/progress.ts";
import { askEngine } from "../ask-engine.ts";
import type { CommandContext } from "../command/context.ts";

/** Also the delay of the first request. Most tasks have their image, and are prepared sooner. */
const intervalMs = 1000;

interface Pull {
  text: string;
  /** Infinity during a request. */
  dueMs: number;
}

export class PullWatch {
  readonly #context: CommandContext;
  /** The tasks of a service on one node share a pull. */
  readonly #pulls = new Map<string, Pull>();
  #over = new AbortController();

  constructor(context: CommandContext) {
    this.#context = context;
  }

  /** Returns the progress that is known, or "", and refreshes it in the background. */
  describe(task: Task): string {
    if (task.status.state !== "PREPARING") return "";
    const nowMs = this.#context.now();
    const key = `${task.serviceId} ${task.nodeId}`;
    const pull = this.#pulls.get(key) ?? { text: "", dueMs: nowMs + intervalMs };
    this.#pulls.set(key, pull);
    if (pull.dueMs <= nowMs) void this.#refresh(task, pull);
    return pull.text;
  }

  /** Cancels the requests, and forgets their results. */
  reset(): void {
    this.#over.abort();
    this.#over = new AbortController();
    this.#pulls.clear();
  }

  async #refresh(task: Task, pull: Pull): Promise<void> {
    const { now, signal } = this.#context;
    const path = `/containers/${taskName(task)}/pull`;
    const cancel = AbortSignal.any([signal, this.#over.signal]);
    pull.dueMs = Infinity;
    try {
      const call = { nodeId: task.nodeId, method: "GET", path } as const;
      pull.text = describePull(await askEngine(this.#context, call, cancel));
      pull.dueMs = now() + intervalMs;
    } catch {
      // An older manager or node refuses the request, and the task's state is then all there is to show.
      pull.text = "";
    }
  }
}

function describePull(answer: unknown): string {
  const { bytes, totalBytes, layers, completeLayers } = Object(answer);
  if (![bytes, totalBytes, layers, completeLayers].every(Number.isFinite)) return "";
  if (layers === 0) return "pulling";
  const step = bytes === totalBytes && bytes > 0 ? "extracting" : "pulling";
  const transfer = step === "pulling" ? `${formatTransfer(bytes, totalBytes)}, ` : "";
  return `${step}: ${transfer}${completeLayers} of ${layers} layers done`;
}
