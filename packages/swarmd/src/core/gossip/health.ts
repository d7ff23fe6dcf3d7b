/** Local health score. A member extends its probe timeouts when its own connectivity may be at fault. */
const scoreMax = 7;

export class Health {
  /** 0 means healthy. */
  #score = 0;

  get score(): number {
    return this.#score;
  }

  change(difference: number): void {
    this.#score = Math.min(scoreMax, Math.max(0, this.#score + difference));
  }
}
