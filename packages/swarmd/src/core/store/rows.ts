// A copy-on-write array with constant-time cloning. It is a tree of blocks, and a clone copies only the blocks that it
// writes to.

const blockBits = 5;
const blockSize: number = 1 << blockBits;

/** A tree node. Leaves hold values, and inner nodes hold blocks. */
interface Block {
  /** Identifies the only clone that may modify this block. */
  readonly owner: object;
  readonly slots: unknown[];
}

export class Rows<V> {
  /** Marks the blocks that this instance may modify. After a clone, neither instance owns any. */
  #owner: object = {};
  #top: Block = { owner: this.#owner, slots: [] };
  /** The number of row index bits resolved by the levels below the top. */
  #topShift = 0;

  clone(): Rows<V> {
    const copy = new Rows<V>();
    copy.#top = this.#top;
    copy.#topShift = this.#topShift;
    this.#owner = {};
    return copy;
  }

  get(row: number): V | undefined {
    let block: Block | undefined = this.#top;
    if (row >>> this.#topShift >= blockSize) return undefined;
    for (let shift = this.#topShift; shift > 0 && block !== undefined; shift -= blockBits) {
      block = block.slots[(row >>> shift) % blockSize] as Block | undefined;
    }
    return block?.slots[row % blockSize] as V | undefined;
  }

  /** Sets a row, or clears it if the value is undefined. Row numbers should not have large gaps. */
  set(row: number, value: V | undefined): void {
    while (row >>> this.#topShift >= blockSize) {
      this.#top = { owner: this.#owner, slots: [this.#top] };
      this.#topShift += blockBits;
    }
    let block = this.#own(this.#top);
    this.#top = block;
    for (let shift = this.#topShift; shift > 0; shift -= blockBits) {
      const slot = (row >>> shift) % blockSize;
      const below = this.#own(block.slots[slot] as Block | undefined);
      block.slots[slot] = below;
      block = below;
    }
    block.slots[row % blockSize] = value;
  }

  #own(block: Block | undefined): Block {
    if (block?.owner === this.#owner) return block;
    return { owner: this.#owner, slots: block?.slots.slice() ?? [] };
  }
}
