// Linearizable reads, which wait for a quorum to confirm that this member is still the leader. One ReadIndex request is
// in flight at a time. Readers that arrive meanwhile share the next one, so a thousand readers cost one round trip.

/** The number of ticks after which an unanswered request is retried, since its messages may have been lost. */
const askAgainTicks = 5;
const contextBytes = 8;

type Reader = (isFresh: boolean) => void;

export class FreshReads {
  /** Sends a ReadIndex request to Raft. Returns false if it cannot be sent now. */
  readonly #ask: (context: Uint8Array) => boolean;
  #waiting: Reader[] = [];
  #asked:
    | { readonly number: number; readonly readers: readonly Reader[]; ticks: number }
    | undefined;
  #lastNumber = 0;

  constructor(ask: (context: Uint8Array) => boolean) {
    this.#ask = ask;
  }

  add(reader: Reader): void {
    this.#waiting.push(reader);
    this.#askNext();
  }

  ready(context: Uint8Array): void {
    if (this.#asked?.number !== toNumber(context)) return;
    const { readers } = this.#asked;
    this.#asked = undefined;
    for (const reader of readers) reader(true);
    this.#askNext();
  }

  tick(): void {
    const asked = this.#asked;
    if (asked !== undefined) {
      asked.ticks += 1;
      if (asked.ticks < askAgainTicks) return;
      this.#waiting = [...asked.readers, ...this.#waiting];
      this.#asked = undefined;
    }
    this.#askNext();
  }

  /** Fails all pending reads after leadership is lost. */
  abandon(): void {
    const readers = [...(this.#asked?.readers ?? []), ...this.#waiting];
    this.#asked = undefined;
    this.#waiting = [];
    for (const reader of readers) reader(false);
  }

  #askNext(): void {
    if (this.#asked !== undefined || this.#waiting.length === 0) return;
    this.#lastNumber += 1;
    const readers = this.#waiting;
    this.#waiting = [];
    this.#asked = { number: this.#lastNumber, readers, ticks: 0 };
    if (this.#ask(toContext(this.#lastNumber))) return;
    // Retry on the next tick.
    this.#asked = undefined;
    this.#waiting = readers;
  }
}

function toContext(number: number): Uint8Array {
  const context = new Uint8Array(contextBytes);
  new DataView(context.buffer).setBigUint64(0, BigInt(number));
  return context;
}

function toNumber(context: Uint8Array): number {
  if (context.length !== contextBytes) return -1;
  return Number(new DataView(context.buffer, context.byteOffset).getBigUint64(0));
}
