/** Orders events about the same object, regardless of which member created them. */
export class LamportClock {
  #time = 0;

  get time(): number {
    return this.#time;
  }

  /** Returns the timestamp for a new event. */
  next(): number {
    this.#time += 1;
    return this.#time;
  }

  hear(time: number): void {
    if (time >= this.#time) this.#time = time + 1;
  }
}
