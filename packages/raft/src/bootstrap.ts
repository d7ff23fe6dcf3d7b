import type { Entry } from "./entry.ts";
import type { HardState } from "./state.ts";

/** The initial state that a member of a new group persists before it first starts. */
export interface Bootstrap {
  readonly hardState: HardState;
  readonly entries: readonly Entry[];
}

/**
 * Returns the initial log of a new group: one committed configuration change in term 1 per initial member, so that
 * replaying the log yields the configuration. All initial members persist the same log.
 */
export function bootstrapLog(encodedChanges: readonly Uint8Array[]): Bootstrap {
  const entries = encodedChanges.map(
    (data, position): Entry => ({ term: 1, index: position + 1, type: "conf-change", data }),
  );
  return { hardState: { term: 1, vote: undefined, commit: entries.length }, entries };
}
