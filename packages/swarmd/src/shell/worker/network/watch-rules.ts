// Notices changes of the host's rules: by polling while they change, and by kernel notifications while they do not.
import type { Millis } from "../../../core/lib/time.ts";
import type { Clock } from "../../base/clock.ts";
import { pause } from "../../base/pause.ts";
import type { Revision } from "../../base/revision-cache.ts";
import type { MonitorResult } from "./rule-monitor.ts";

/** An engine restart, a firewall reload or a VPN that starts can cut off published ports until the next poll. */
export const pollIntervalMs: Millis = 2000;
/** The number of polls that must find no change before the monitor starts, by how the last monitor ended. */
export const quietPollsMin: Readonly<Record<MonitorResult, number>> = {
  changed: 3,
  unavailable: 300,
};

export interface WatchRulesOptions {
  readonly clock: Clock;
  readonly signal: AbortSignal;
  readonly readChecksum: () => Promise<string>;
  readonly awaitChange: (signal: AbortSignal) => Promise<MonitorResult>;
  readonly changed: () => void;
  /** Called with a new revision when the monitor takes over from polling, and with undefined when it ends. */
  readonly monitored: (revision: Revision) => void;
}

/** Runs until the signal is aborted. */
export async function watchRules(options: WatchRulesOptions): Promise<void> {
  const { awaitChange, changed, clock, monitored, readChecksum, signal } = options;
  // Compare with the last two polls, because a second reload can undo a repair before a poll has seen it.
  let [older, last] = ["", ""];
  let quietPolls = 0;
  let result: MonitorResult = "changed";
  let monitor: Promise<MonitorResult> | undefined;
  while (!signal.aborted) {
    const checksum = await readChecksum().catch(() => undefined);
    const isQuiet = checksum === last && checksum === older;
    quietPolls = isQuiet ? quietPolls + 1 : 0;
    if (checksum !== undefined && !isQuiet) {
      [older, last] = [last, checksum];
      changed();
    }
    if (isQuiet && monitor !== undefined) {
      // The poll above has covered the time that the monitor took to start.
      monitored(clock.now());
      result = await monitor;
      monitored(undefined);
      monitor = undefined;
      quietPolls = 0;
      continue;
    }
    if (quietPolls >= quietPollsMin[result]) monitor = awaitChange(signal);
    await pause(clock, pollIntervalMs, signal);
  }
}
