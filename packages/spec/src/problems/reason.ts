import { type Remedy, splitClauses } from "../text/index.ts";

/** A reason why a task is not running, and its remedy. */
export interface Reason extends Remedy {
  readonly why: string;
}

/**
 * Reads a message of the form `cause; remedy`. The remedy is empty if the message has none. Only for a single text that
 * earlier releases write too: a gRPC status without a finding, or a node group's stored error and warning.
 */
export function parseReason(message: string): Reason {
  const [why = "", ...rest] = splitClauses(message, []);
  return { why, remedy: rest.join("; ") };
}
