// The clock and the connections to the nodes that a part of the leader uses. Every request and every response can take a
// step, so that faults can fall between any two.
import type { Clock } from "../../../packages/swarmd/src/shell/base/clock.ts";
import type { CallNode } from "../../../packages/swarmd/src/shell/manager/local-data/node-volumes.ts";
import type { SwarmWorld } from "../../../packages/swarmd/src/testing/swarm-world.ts";

export interface LinkWorld {
  readonly swarm: SwarmWorld;
  isReachable(nodeId: string): boolean;
  callNode: CallNode;
}

export class LeaderLink {
  /** While true, each response of a node takes a step, whatever the seed. */
  delaysResponses = false;
  readonly clock: Clock;
  readonly #world: LinkWorld;
  readonly #isSlow: () => boolean;
  readonly #timers = new Map<() => void, number>();
  #term = new AbortController();

  constructor(world: LinkWorld, isSlow: () => boolean) {
    this.#world = world;
    this.#isSlow = isSlow;
    this.clock = {
      now: () => world.swarm.now,
      setTimer: (atMs, fire) => {
        this.#timers.set(fire, atMs);
        return () => this.#timers.delete(fire);
      },
    };
  }

  /** Aborted when the current leader loses its leadership. */
  get term(): AbortSignal {
    return this.#term.signal;
  }

  changeLeader(): void {
    this.#term.abort(new Error("leadership was lost"));
    this.#term = new AbortController();
  }

  step(): void {
    for (const [fire, atMs] of [...this.#timers]) {
      if (atMs <= this.#world.swarm.now && this.#timers.delete(fire)) fire();
    }
  }

  nextStep(): Promise<void> {
    return new Promise((resolve) => this.#timers.set(resolve, 0));
  }

  async delay(term: AbortSignal): Promise<void> {
    if (this.#isSlow()) await this.nextStep();
    term.throwIfAborted();
  }

  /** Returns the current leader's connections. */
  connect(): CallNode {
    const { term } = this;
    return async (nodeId, call, signal) => {
      const reach = async (): Promise<void> => {
        await this.delay(term);
        if (!this.#world.isReachable(nodeId)) throw new Error("the node is not connected");
      };
      signal.throwIfAborted();
      await reach();
      // A complete request that is in flight when its operation is aborted still takes effect.
      const isComplete = signal.aborted && call.body === undefined;
      const own = isComplete ? new AbortController().signal : signal;
      const reply = await this.#world.callNode(nodeId, call, own);
      // The response can be lost after the node has acted.
      if (this.delaysResponses) await this.nextStep();
      await reach();
      signal.throwIfAborted();
      return reply;
    };
  }
}
