import type { Caller } from "../../../core/ca/authorize.ts";

/** A call whose client has been authorized. */
export interface Call {
  readonly caller: Caller;
  /** Aborted when the client disconnects. */
  readonly signal: AbortSignal;
  /** Resolves when the client has read most of the messages that a handler has sent. */
  readonly drained: () => Promise<void>;
}
