import { testEpoch } from "../../../packages/swarmd/src/testing/builders.ts";

/**
 * A machine's clock, with skew, drift and occasional forward jumps. Like swarmd's clock, it never goes backward while a
 * process runs. A restarted process reads the machine's clock again.
 */
export class LocalClock {
  #originMs = 0;
  #localMs: number;
  #rate = 1;

  constructor(skewMs: number) {
    this.#localMs = testEpoch + skewMs;
  }

  /** Local milliseconds per virtual millisecond. */
  get rate(): number {
    return this.#rate;
  }

  read(nowMs: number): number {
    return this.#localMs + (nowMs - this.#originMs) * this.#rate;
  }

  /** Returns the virtual time until the clock reaches `localMs`, or 0 if it already has. */
  until(localMs: number, nowMs: number): number {
    return Math.max(0, (localMs - this.read(nowMs)) / this.#rate);
  }

  setRate(rate: number, nowMs: number): void {
    this.#rebase(nowMs);
    this.#rate = rate;
  }

  jump(deltaMs: number, nowMs: number): void {
    this.#rebase(nowMs);
    this.#localMs += deltaMs;
  }

  #rebase(nowMs: number): void {
    this.#localMs = this.read(nowMs);
    this.#originMs = nowMs;
  }
}
