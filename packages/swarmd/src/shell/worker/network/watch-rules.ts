// Notices changes of the host's rules: by polling while they change, and by kernel notifications while they do not.
import type { Millis } from "../../../core/lib/time.ts";
import type { Clock } from "../../base/clock.ts";
import { pause } from "../../base/pause.ts";
import type { KernelMonitor } from "./kernel-monitor.ts";

/** An engine restart, a firewall reload or a VPN that starts can cut off published ports until the next poll. */
export const pollIntervalMs: Millis = 2000;

export interface WatchRulesOptions {
  readonly clock: Clock;
  readonly signal: AbortSignal;
  readonly monitor: Pick<KernelMonitor, "awaitChange" | "readRevision">;
  readonly read: () => Promise<string>;
  /** Called when what `read` lists has changed. */
  readonly changed: () => void;
  /** Called when what `read` lists has changed, or the kernel has announced a change of any rule. */
  readonly mayHaveChanged: () => void;
}

/** Runs until the signal is aborted. */
export async function watchRules(options: WatchRulesOptions): Promise<void> {
  const { changed, clock, mayHaveChanged, monitor, read, signal } = options;
  // Compare with the last two polls, because a second reload can undo a repair before a poll has seen it.
  let [older, last] = ["", ""];
  let lastRevision = monitor.readRevision();
  while (!signal.aborted) {
    const revision = monitor.readRevision();
    const rules = await read().catch(() => undefined);
    const isQuiet = rules === last && rules === older;
    const hasChanged = rules !== undefined && !isQuiet;
    if (hasChanged) {
      [older, last] = [last, rules];
      changed();
    }
    if (hasChanged || revision !== lastRevision) mayHaveChanged();
    lastRevision = revision;
    await pause(clock, pollIntervalMs, signal);
    if (isQuiet && revision !== undefined) await monitor.awaitChange(revision, signal);
  }
}
