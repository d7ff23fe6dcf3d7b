/** Messages of one stream that the page has not acknowledged. For updates, this is at least 1.6 s of changes. */
export const unacknowledgedMax = 16;

/** Flow control for one stream. */
export class SendWindow {
  #unacknowledged = 0;
  #drained: PromiseWithResolvers<void> | undefined;

  /** Counts a sent message. If the window is now full, returns a promise that resolves once it is empty. */
  add(): Promise<void> | undefined {
    this.#unacknowledged += 1;
    if (this.#unacknowledged >= unacknowledgedMax) this.#drained ??= Promise.withResolvers();
    return this.#drained?.promise;
  }

  acknowledge(): void {
    this.#unacknowledged -= 1;
    if (this.#unacknowledged <= 0) this.clear();
  }

  clear(): void {
    this.#unacknowledged = 0;
    this.#drained?.resolve();
    this.#drained = undefined;
  }
}
