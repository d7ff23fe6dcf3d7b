// Judges the history of the floating IP's holders.
import { limits } from "./bounds.ts";

/** The hosts that have had the address since some time between `afterMs` and `atMs`. */
export interface HolderChange {
  readonly hosts: readonly string[];
  readonly afterMs: number;
  readonly atMs: number;
  /** Whether a fault or a drain was in progress. */
  readonly hasCause: boolean;
}

/** A host that is cut off elects itself, and yields once it has noticed that. */
const conflictMsMax = (limits.reroute + limits.takeover) * 1000;

export function findHolderErrors(
  changes: readonly HolderChange[],
  nowMs: number,
): readonly string[] {
  return changes.flatMap(({ hosts, atMs, hasCause }, index) => {
    const subject = `${new Date(atMs).toISOString()} ${hosts.join(" and ") || "no host"}`;
    if (!hasCause) return `${subject} held the floating IP, which had no reason to move`;
    const endMs = changes.slice(index).find((it) => it.hosts.length < 2)?.afterMs ?? nowMs;
    return endMs - atMs > conflictMsMax
      ? `${subject} held the floating IP for ${(endMs - atMs) / 1000} s`
      : [];
  });
}
