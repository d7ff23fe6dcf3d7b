import type { Millis } from "../../core/lib/time.ts";
import type { CancelTimer, Clock } from "./clock.ts";

/** A state machine that acts as time passes. */
export interface TimedMachine {
  /** When `tick` is next due; undefined if only an external event can change the state. */
  nextDeadline(): Millis | undefined;
  /** Called at the deadline. The owner must arm the timer again to continue. */
  tick(): void;
}

/** The single timer that drives a state machine. */
export class DeadlineTimer {
  readonly #clock: Clock;
  readonly #machine: TimedMachine;
  #armed: { readonly atMs: Millis; readonly cancel: CancelTimer } | undefined;

  constructor(clock: Clock, machine: TimedMachine) {
    this.#clock = clock;
    this.#machine = machine;
  }

  /** Call after anything that may have changed the deadline. A timer that is already correct is left as is. */
  arm(): void {
    const atMs = this.#machine.nextDeadline();
    if (this.#armed?.atMs === atMs) return;
    this.cancel();
    if (atMs === undefined) return;
    const cancel = this.#clock.setTimer(atMs, () => {
      this.#armed = undefined;
      this.#machine.tick();
    });
    this.#armed = { atMs, cancel };
  }

  cancel(): void {
    this.#armed?.cancel();
    this.#armed = undefined;
  }
}
