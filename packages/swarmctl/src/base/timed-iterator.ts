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

  /** Returns the next value, or undefined on a timeout. Infinity disables the timeout. */
  async next(delayMs: number): Promise<IteratorResult<T, void> | undefined> {
    this.#pending ??= this.#iterator.next();
    const over = new AbortController();
    const expiry = this.#pause(delayMs, over.signal).then(() => undefined);
    try {
      const result = await Promise.race([this.#pending, expiry]);
      if (result !== undefined) this.#pending = undefined;
      return result;
    } finally {
      over.abort();
    }
  }

  /** Closes the stream, even if a read is pending. */
  close(): void {
    this.#pending?.catch(() => undefined);
    void this.#iterator.return?.().catch(() => undefined);
  }
}
