// A queue of broadcast messages. Each is transmitted a few times, and the recipients spread it further.

/** Older messages are dropped beyond this limit. Periodic state synchronization makes up for them. */
const messagesMax = 4096;

export class BroadcastQueue {
  /** Messages grouped by transmit count, lowest first. */
  readonly #tiers: Map<string, Uint8Array>[] = [];
  #size = 0;

  get size(): number {
    return this.#size;
  }

  /** Queues a message, replacing any older message about the same subject. */
  push(about: string, message: Uint8Array): void {
    for (const tier of this.#tiers) if (tier.delete(about)) this.#size -= 1;
    if (this.#size >= messagesMax) this.#dropOldest();
    this.#add(0, about, message);
  }

  /**
   * Returns as many messages as fit, counting `overhead` bytes for each. A message is dropped after `copies`
   * transmissions.
   */
  take(bytesMax: number, { copies, overhead }: { copies: number; overhead: number }): Uint8Array[] {
    const taken: [tier: number, about: string, message: Uint8Array][] = [];
    let bytesLeft = bytesMax;
    for (const [index, tier] of this.#tiers.entries()) {
      for (const [about, message] of tier) {
        const size = message.length + overhead;
        if (size > bytesLeft) continue;
        bytesLeft -= size;
        tier.delete(about);
        this.#size -= 1;
        taken.push([index + 1, about, message]);
      }
    }
    for (const [index, about, message] of taken)
      if (index < copies) this.#add(index, about, message);
    return taken.map(([, , message]) => message);
  }

  #add(index: number, about: string, message: Uint8Array): void {
    while (this.#tiers.length <= index) this.#tiers.push(new Map());
    this.#tiers[index]?.set(about, message);
    this.#size += 1;
  }

  #dropOldest(): void {
    const tier = this.#tiers.findLast(({ size }) => size > 0);
    const [oldest] = tier?.keys() ?? [];
    if (oldest !== undefined && tier?.delete(oldest)) this.#size -= 1;
  }
}

/** The number of transmissions that reaches all members with high probability. */
export function copiesFor(members: number): number {
  return 4 * Math.ceil(Math.log10(members + 1));
}
