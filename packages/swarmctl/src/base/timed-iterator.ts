/** Waits for `delayMs`, or until the signal is aborted. */
export type Pause = (delayMs: number, signal: AbortSignal) => Promise<void>;

/** Reads a stream with a timeout on each read. */
export class TimedIterator<T> {
  readonly #iterator: AsyncIterator<T, void>;
  readonly #pause: Pause;
  #pending: Promise<IteratorResult<T, void>> | undefined;

  constructor(stream: AsyncIterable<T>, pause: Pause) {
    this.#iterator = stream[Symbol.asyncIterator]() as AsyncIterator<T, void>;
    this.#pause = pause;
  }

  /** Returns the next value, or undefined on a timeout. Without `delayMs`, it sets no timer. */
  async next(delayMs?: number): Promise<IteratorResult<T, void> | undefined> {
    this.#pending ??= this.#iterator.next();
    const over = new AbortController();
    const timers = delayMs === undefined ? [] : [this.#pause(delayMs, over.signal)];
    try {
      const result = (await Promise.race([this.#pending, ...timers])) ?? undefined;
      if (result !== undefined) this.#pending = undefined;
      return result;
    } finally {
      if (timers.length > 0) over.abort();
    }
  }

  /** Closes the stream, even if a read is pending. */
  close(): void {
    this.#pending?.catch(() => undefined);
    void this.#iterator.return?.().catch(() => undefined);
  }
}
