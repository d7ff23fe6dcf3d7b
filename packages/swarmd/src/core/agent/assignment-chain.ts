import type { AssignmentsMessage } from "@swarmkit/proto/types";

/**
 * How to handle an assignments message. `late`: it arrived on a stream that has been replaced. `gap`: an earlier
 * message is missing, so a new complete set is needed. `no-base`: the stream did not start with a complete set.
 */
export type ChainVerdict = "apply" | "late" | "gap" | "no-base";

/**
 * Ensures that incremental assignments are applied without gaps. Each message names the state that it applies to and
 * the state that it produces. Unlike SwarmKit's agent, this one does not apply the message that follows a gap.
 */
export class AssignmentChain {
  #stream = 0;
  #lastResult: string | undefined;

  /** The number of the current stream, or 0 before the first is opened. */
  get stream(): number {
    return this.#stream;
  }

  /** Starts a new stream and returns its number. */
  reopen(): number {
    this.#lastResult = undefined;
    this.#stream += 1;
    return this.#stream;
  }

  accept(stream: number, message: AssignmentsMessage): ChainVerdict {
    if (stream !== this.#stream) return "late";
    if (message.type !== "COMPLETE") {
      if (this.#lastResult === undefined) return "no-base";
      if (message.appliesTo !== this.#lastResult) return "gap";
    }
    this.#lastResult = message.resultsIn;
    return "apply";
  }
}
