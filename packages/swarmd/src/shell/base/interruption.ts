/** Interrupts one asynchronous routine, whatever it is waiting for. */
export class Interruption {
  #isOver = false;
  #wake: (() => void) | undefined;

  /** Wakes the current waiter and makes all later waits return immediately. */
  interrupt(): void {
    this.#isOver = true;
    this.#wake?.();
  }

  /**
   * Waits for `work` or the interruption, whichever comes first. Uses a new promise each time, because a shared one
   * would retain every wait in memory.
   */
  until<T>(work: Promise<T>): Promise<T | "interrupted"> {
    return new Promise((resolve, reject) => {
      this.#wake = () => resolve("interrupted");
      work.then(resolve, reject);
      if (this.#isOver) resolve("interrupted");
    });
  }
}
