/** Spreads work over event loop iterations, so that Raft messages and ticks are processed in between. */
export class Turns {
  readonly #perTurn: number;
  readonly #waiting: (() => void)[] = [];

  constructor(perTurn: number) {
    this.#perTurn = perTurn;
  }

  /** Resolves in a later iteration, in call order. */
  next(): Promise<void> {
    if (this.#waiting.length === 0) setImmediate(() => this.#letSomeGo());
    return new Promise((resolve) => this.#waiting.push(resolve));
  }

  #letSomeGo(): void {
    for (const resolve of this.#waiting.splice(0, this.#perTurn)) resolve();
    if (this.#waiting.length > 0) setImmediate(() => this.#letSomeGo());
  }
}
