// Clients that continuously read and write a few services through every manager's socket and deliberately conflict with
// each other. Service names rotate often to keep each history short.
import { setTimeout as pause } from "node:timers/promises";
import { seededRandom } from "../../../scripts/lib/base/random.ts";
import type { ControlCaller } from "../../../scripts/lib/swarm/control-caller.ts";
import type { LocalNode } from "../../../scripts/lib/swarm/local-swarm.ts";
import type { Client, ServiceHistory } from "../linearizability/service-history.ts";

const clientsPerManager = 3;
const namesAtOnce = 4;
/** The number of calls that use a name before it is replaced. */
const callsPerName = 80;
/** The delay between a client's calls, which leaves CPU time for the swarm. */
const pauseMs = 4;
/** The delay after an unanswered call, since there may be no leader for a while. */
const lostPauseMs = 60;

type Known = NonNullable<Awaited<ReturnType<ServiceHistory["read"]>>>;

export interface ServiceLoadOptions {
  readonly history: ServiceHistory;
  readonly managers: readonly LocalNode[];
  /** Opens a separate connection for each client, so that clients never block each other. */
  readonly connect: (manager: LocalNode) => ControlCaller;
  readonly seed: number;
}

export class ServiceLoad {
  readonly #options: ServiceLoadOptions;
  readonly #random: () => number;
  readonly #names: { name: string; calls: number }[] = [];
  readonly #stop = new AbortController();
  readonly #running: Promise<void>[] = [];
  #namesMade = 0;
  /** The number of changes acknowledged so far. */
  acknowledged = 0;

  constructor(options: ServiceLoadOptions) {
    this.#options = options;
    this.#random = seededRandom(options.seed);
    for (let slot = 0; slot < namesAtOnce; slot += 1) this.#names.push(this.#newName());
  }

  start(): void {
    for (const manager of this.#options.managers) {
      for (let count = 0; count < clientsPerManager; count += 1) {
        const number = this.#running.length + 1;
        const caller = this.#options.connect(manager);
        // Writers block while waiting for a quorum, so a dedicated reader is needed to catch stale reads.
        const isReader = count === 0;
        this.#running.push(this.#run({ number, caller }, isReader));
      }
    }
  }

  /** Stops each client after its current call. */
  async stop(): Promise<void> {
    this.#stop.abort();
    await Promise.all(this.#running);
  }

  async #run(client: Client, isReader: boolean): Promise<void> {
    const known = new Map<string, Known | undefined>();
    while (!this.#stop.signal.aborted) {
      const name = this.#useName();
      if (isReader) await this.#options.history.read(client, name);
      else known.set(name, await this.#act(client, name, known.get(name)));
      await pause(client.caller.isLost ? lostPauseMs : pauseMs);
    }
  }

  /** Makes one call and returns the client's resulting view of the service. */
  async #act(client: Client, name: string, known: Known | undefined): Promise<Known | undefined> {
    const { history } = this.#options;
    const dice = this.#random();
    if (known === undefined) {
      if (dice < 0.6) return await history.read(client, name);
      return this.#count(await history.create(client, name));
    }
    if (dice < 0.3) return await history.read(client, name);
    if (dice < 0.35) return this.#count(await history.create(client, name));
    if (dice >= 0.45) return this.#count(await history.update(client, name, known));
    await history.remove(client, name, known);
    // Sometimes keep the stale state, so that a later call targets the removed service.
    return this.#random() < 0.5 ? known : undefined;
  }

  #count(state: Known | undefined): Known | undefined {
    if (state !== undefined) this.acknowledged += 1;
    return state;
  }

  #useName(): string {
    const slot = Math.floor(this.#random() * namesAtOnce);
    const used = this.#names[slot];
    if (used === undefined || used.calls >= callsPerName) this.#names[slot] = this.#newName();
    const current = this.#names[slot] ?? this.#newName();
    current.calls += 1;
    return current.name;
  }

  #newName(): { name: string; calls: number } {
    this.#namesMade += 1;
    return { name: `load-${this.#namesMade}`, calls: 0 };
  }
}
