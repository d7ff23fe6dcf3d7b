// Publishes the DNS names of standalone containers to the other nodes. The engine provides the names only after the
// network driver has responded.
import { isEqual } from "../../../core/lib/equal.ts";
import type { Millis } from "../../../core/lib/time.ts";
import type { Clock } from "../../base/clock.ts";
import { pause } from "../../base/pause.ts";

const retryDelayMs: Millis = 200;
/** After this many attempts, the periodic check takes over. */
const attemptsMax = 50;

export interface NamedContainer {
  /** Undefined until the container has joined. */
  readNames(): Promise<readonly string[] | undefined>;
  publish(names: readonly string[]): Promise<void>;
}

export class AttachedNames {
  readonly #clock: Clock;
  /** By address. */
  readonly #containers = new Map<string, NamedContainer>();
  readonly #published = new WeakMap<NamedContainer, readonly string[]>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  async add(address: string, container: NamedContainer, signal: AbortSignal): Promise<void> {
    this.#containers.set(address, container);
    for (let attempt = 0; attempt < attemptsMax && !this.#published.has(container); attempt += 1) {
      await pause(this.#clock, retryDelayMs, signal);
      if (signal.aborted) return;
      await this.#refresh(address, container);
    }
  }

  remove(address: string): void {
    this.#containers.delete(address);
  }

  /** Picks up `docker rename`, of which the network driver is not notified. */
  async refreshAll(): Promise<void> {
    for (const [address, container] of [...this.#containers])
      await this.#refresh(address, container);
  }

  async #refresh(address: string, container: NamedContainer): Promise<void> {
    try {
      const names = await container.readNames();
      const isCurrent = this.#containers.get(address) === container;
      if (!isCurrent || names === undefined || isEqual(names, this.#published.get(container)))
        return;
      await container.publish(names);
      this.#published.set(container, names);
    } catch {
      // The engine or the manager is unavailable. The next refresh retries.
    }
  }
}
