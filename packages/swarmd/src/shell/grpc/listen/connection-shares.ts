// Tracks connections by owner, so that no owner can crowd out the others.
import type { Socket } from "node:net";

export class ConnectionShares {
  /** Each owner's connections, oldest first. */
  readonly #shares = new Map<string, Set<Socket>>();
  #count = 0;

  /** The total number of connections. */
  get count(): number {
    return this.#count;
  }

  /** Tracks a connection until it closes. */
  add(owner: string, socket: Socket): void {
    const share = this.#shares.get(owner) ?? new Set();
    this.#shares.set(owner, share.add(socket));
    this.#count += 1;
    socket.once("close", () => this.remove(owner, socket));
  }

  remove(owner: string, socket: Socket): void {
    const share = this.#shares.get(owner);
    if (share?.delete(socket) !== true) return;
    this.#count -= 1;
    if (share.size === 0) this.#shares.delete(owner);
  }

  /** Closes the owner's oldest connection if it has more than `max`. */
  trim(owner: string, max: number): void {
    const share = this.#shares.get(owner) ?? new Set();
    if (share.size > max) endOldest(share);
  }

  /** Evicts the oldest connection of the owner with the most. Returns false if `owner` would then have the most. */
  makeRoomFor(owner: string): boolean {
    let largest: ReadonlySet<Socket> = new Set();
    for (const share of this.#shares.values()) if (share.size > largest.size) largest = share;
    const ownSize = this.#shares.get(owner)?.size ?? 0;
    if (ownSize + 1 >= largest.size) return false;
    endOldest(largest);
    return true;
  }
}

function endOldest(share: ReadonlySet<Socket>): void {
  const [oldest] = share;
  oldest?.destroy();
}
