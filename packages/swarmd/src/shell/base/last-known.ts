import { isEqual } from "../../core/lib/equal.ts";
import type { Millis } from "../../core/lib/time.ts";
import type { Clock } from "./clock.ts";
import { waitAtMost } from "./pause.ts";

const freshWaitMs: Millis = 1000;

/** Reads from a source that can hang or fail, one read at a time, and falls back to the last value. */
export class LastKnown<Value> {
  value: Value | undefined;
  readonly #clock: Clock;
  readonly #read: () => Promise<Value>;
  readonly #outdated: () => void;
  #reading: { readonly done: Promise<Value>; readonly lateAt: Millis } | undefined;
  /** True if a caller arrived during the read, which may have missed the change that the caller is after. */
  #isShared = false;

  /** `outdated` is called when a caller may have received an old value, and should ask again. */
  constructor(clock: Clock, read: () => Promise<Value>, outdated: () => void) {
    this.#clock = clock;
    this.#read = read;
    this.#outdated = outdated;
  }

  /** Until there is a value, waits for the read and rejects with its error. */
  async get(): Promise<Value> {
    this.#isShared = this.#reading !== undefined;
    const now = this.#clock.now();
    const lateAt = this.#reading?.lateAt ?? now + freshWaitMs;
    this.#reading ??= { done: this.#refresh(lateAt), lateAt };
    const { done } = this.#reading;
    await waitAtMost(this.#clock, lateAt - now, Promise.allSettled([done]));
    return this.value ?? (await done);
  }

  async #refresh(lateAt: Millis): Promise<Value> {
    const value = await this.#read().finally(() => {
      this.#reading = undefined;
    });
    const wasMissed = this.#clock.now() >= lateAt && !isEqual(value, this.value);
    this.value = value;
    if (wasMissed || this.#isShared) this.#outdated();
    return value;
  }
}
