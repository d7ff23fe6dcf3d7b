// Decides whether a periodic check must reapply the network configuration, which takes dozens of processes.

/** Bounds the life of a fault that the checksum does not cover, to an hour. */
export const skippedChecksMax = 119;
/** After this many checks in a row have followed a change, checksums would only add work. */
const changingChecksMax = 2;

export interface DriftCheckOptions {
  /** Returns undefined if the kernel's state cannot be read. */
  readonly readChecksum: () => Promise<string | undefined>;
  /** Reapplies everything. Returns false if work is left for the next check. */
  readonly repair: () => Promise<boolean>;
}

export class DriftCheck {
  readonly #options: DriftCheckOptions;
  /**
   * The checksum of a state that a repair left unchanged. Reading it only after a repair would accept damage that was done
   * during that repair.
   */
  #verified: string | undefined;
  #isInvalidated = false;
  #isFirst = true;
  #changingCount = 0;
  #skippedCount = 0;

  constructor(options: DriftCheckOptions) {
    this.#options = options;
  }

  /** Makes the next check repair. Call it when the desired state changes. */
  invalidate(): void {
    this.#isInvalidated = true;
  }

  async run(): Promise<"repaired" | "unchanged"> {
    const { readChecksum, repair } = this.#options;
    if (this.#isInvalidated) this.#verified = undefined;
    this.#changingCount = this.#isInvalidated && !this.#isFirst ? this.#changingCount + 1 : 0;
    // The first repair sets the networks up.
    const isBusy = this.#isFirst || this.#changingCount > changingChecksMax;
    this.#isFirst = false;
    this.#isInvalidated = false;
    const before = isBusy ? undefined : await readChecksum();
    const isKnown = before !== undefined;
    if (isKnown && before === this.#verified && this.#skippedCount < skippedChecksMax) {
      this.#skippedCount += 1;
      return "unchanged";
    }
    this.#skippedCount = 0;
    const isVerified = (await repair()) && isKnown && before === (await readChecksum());
    this.#verified = isVerified ? before : undefined;
    return "repaired";
  }
}
