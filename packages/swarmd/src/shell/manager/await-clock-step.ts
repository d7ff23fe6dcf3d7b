// A manager dates what it stores by the clock that also measures its deadlines, so that clock can never jump. When the
// time of day is set, the manager starts again on a new clock, and its leases and sessions start again as under any new leader.
import { isUpdateUnderWay } from "@swarmkit/spec";
import { isRestoreActive, isRestoreWatched, restoreRecords } from "@swarmkit/spec/backups";
import { drainRecords } from "@swarmkit/spec/local-data";
import { runRecords } from "@swarmkit/spec/releases";
import type { Millis } from "../../core/lib/time.ts";
import { listRecords } from "../../core/records/records.ts";
import type { ReadView } from "../../core/store/types.ts";
import { untilBeat } from "../base/beat.ts";
import { type Clock, measureStep } from "../base/clock.ts";
import { pause } from "../base/pause.ts";

const checkMs: Millis = 1500;
/** Some swarms always have an operation in progress. */
const postponeMsMax: Millis = 3_600_000;
/** Two time services that disagree would otherwise restart the manager all the time. */
const spacingMs: Millis = 10 * 60_000;

export interface ClockStepOptions {
  readonly clock: Clock;
  readonly wallNow: () => Millis;
  readonly view: () => ReadView;
  readonly certificate: () => { readonly notBefore: Millis; readonly notAfter: Millis };
  /** Whether this manager was itself started because of a step. */
  readonly followsStep: boolean;
  readonly signal: AbortSignal;
}

/** Returns the size of a step once the manager should restart for it, or undefined if the signal is aborted. */
export async function awaitClockStep(options: ClockStepOptions): Promise<Millis | undefined> {
  const { certificate, clock, signal, view, wallNow } = options;
  let agreedAt = clock.now();
  for (
    let waitMs = options.followsStep ? spacingMs : checkMs;
    ;
    waitMs = untilBeat(clock, checkMs)
  ) {
    await pause(clock, waitMs, signal);
    if (signal.aborted) return undefined;
    const stepMs = measureStep(clock, wallNow());
    if (stepMs === 0) agreedAt = clock.now();
    else if (clock.now() >= agreedAt + postponeMsMax || !hasStoredDeadlines(view())) {
      // Other nodes could not connect again, whereas their present connections still work.
      const { notAfter, notBefore } = certificate();
      const isValid = notBefore <= wallNow() && wallNow() < notAfter;
      if (isValid || view().count("node") === 1) return stepMs;
    }
  }
}

/** These operations time out by their stored start, so another clock would end them early or late. */
function hasStoredDeadlines(view: ReadView): boolean {
  return (
    view.find("service", { by: "all" }).some(isUpdateUnderWay) ||
    listRecords(view, drainRecords).size > 0 ||
    [...listRecords(view, restoreRecords).values()].some(
      (it) => isRestoreActive(it) || isRestoreWatched(it),
    ) ||
    [...listRecords(view, runRecords).values()].some(({ result }) => result === "running")
  );
}
