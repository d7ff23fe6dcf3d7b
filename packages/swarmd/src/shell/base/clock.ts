import type { Millis } from "../../core/lib/time.ts";

/** Cancels a timer. Has no effect if the timer has already fired. */
export type CancelTimer = () => void;

/** The shell's only source of time and timers. Tests and the simulator provide their own. */
export interface Clock {
  /** Milliseconds since the Unix epoch. Never decreases. */
  now(): Millis;
  /**
   * Calls `fire` once when `now()` reaches `atMs`, or as soon as possible if that time has passed. Pending I/O is
   * processed first, even after the process was stalled, so a response that has already arrived never times out.
   */
  setTimer(atMs: Millis, fire: () => void): CancelTimer;
}

/** The longest delay that Node.js timers support. Later deadlines take several timers. */
const timerDelayMsMax = 2 ** 31 - 1;
const { timeOrigin } = performance;
/** Node.js counts timers in whole milliseconds since this time. */
const tickOrigin = timeOrigin - Number(process.hrtime.bigint()) / 1e6 + performance.now();

/**
 * The system clock: the wall time at process start plus the monotonic time since. Wall clock adjustments are ignored,
 * because they could expire all sessions at once or freeze all timers.
 */
export const systemClock: Clock = {
  now: () => timeOrigin + performance.now(),
  setTimer: armTimer,
};

/** The swarm tolerates smaller differences between its nodes' clocks anyway. */
const stepMsMin: Millis = 30_000;

/** How far the time of day has been set forward (or back, if negative) since `clock` showed it. 0 for a small step. */
export function measureStep(clock: Clock, wallNow: Millis): Millis {
  const stepMs = Math.round(wallNow - clock.now());
  return Math.abs(stepMs) < stepMsMin ? 0 : stepMs;
}

/** Returns a monotonic clock that starts at the present time of day. Its times cannot be compared with those of `clock`. */
export function alignClock(clock: Clock, wallNow: Millis): Clock {
  const stepMs = measureStep(clock, wallNow);
  if (stepMs === 0) return clock;
  return {
    now: () => clock.now() + stepMs,
    setTimer: (atMs, fire) => clock.setTimer(atMs - stepMs, fire),
  };
}

function armTimer(atMs: Millis, fire: () => void): CancelTimer {
  let timer: NodeJS.Timeout;
  let turn: NodeJS.Immediate | undefined;
  const arm = (): void => {
    // With a delay from the middle of a millisecond, timers would fire early, and those for the same time apart.
    const delayMs = Math.max(
      0,
      Math.ceil(atMs - tickOrigin) - Math.floor(systemClock.now() - tickOrigin),
    );
    timer = setTimeout(check, Math.min(delayMs, timerDelayMsMax));
  };
  const check = (): void => {
    // Node.js timers can fire a fraction of a millisecond early, which a deadline must not.
    if (systemClock.now() < atMs) arm();
    // Node.js runs timers before I/O callbacks and immediates after them.
    else turn = setImmediate(fire);
  };
  arm();
  return () => {
    clearTimeout(timer);
    clearImmediate(turn);
  };
}
