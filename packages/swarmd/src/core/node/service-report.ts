// Decides which readiness, status and watchdog notifications a node sends to systemd, and when.
import type { Millis } from "../lib/time.ts";

/** The node's current condition. */
export interface NodeCondition {
  /** True if the node is operating, or is waiting for an operator to act. */
  readonly isReady: boolean;
  /** A short human-readable status. */
  readonly text: string;
  /** A counter that increases while the node's Raft log makes progress. Undefined if the node has no log. */
  readonly raftProgress: number | undefined;
}

/** The keep-alive interval as a fraction of the watchdog timeout, so that three keep-alives can be lost. */
const beatShare = 1 / 4;

export interface ServiceNotification {
  /** The `NAME=VALUE` assignments to send to systemd. Empty if there is nothing to report. */
  readonly assignments: readonly string[];
  /** True if a keep-alive is due but the Raft log has made no progress. */
  readonly isStuck: boolean;
}

export class ServiceReport {
  readonly #watchdogMs: Millis | undefined;
  #isReady = false;
  #text = "";
  #beatAt: Millis = 0;
  #raftProgress: number | undefined;

  /** `watchdogMs` is the watchdog timeout, or undefined if the watchdog is disabled. */
  constructor(watchdogMs: Millis | undefined) {
    this.#watchdogMs = watchdogMs;
  }

  step(now: Millis, { isReady, raftProgress, text }: NodeCondition): ServiceNotification {
    const assignments: string[] = [];
    // The watchdog starts when the node reports that it is ready.
    const isBeatDue = this.#isReady && this.#isBeatDue(now);
    const isStuck = isBeatDue && raftProgress !== undefined && raftProgress === this.#raftProgress;
    if (isReady && !this.#isReady) {
      this.#isReady = true;
      this.#beatAt = now;
      assignments.push("READY=1");
    }
    if (text !== this.#text) {
      this.#text = text;
      assignments.push(`STATUS=${text}`);
    }
    if (isBeatDue && !isStuck) {
      this.#beatAt = now;
      this.#raftProgress = raftProgress;
      assignments.push("WATCHDOG=1");
    }
    return { assignments, isStuck };
  }

  #isBeatDue(now: Millis): boolean {
    return this.#watchdogMs !== undefined && now - this.#beatAt >= this.#watchdogMs * beatShare;
  }
}
