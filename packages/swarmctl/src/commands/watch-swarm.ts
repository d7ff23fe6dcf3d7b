// Keeps a live snapshot of the swarm: lists all objects, applies watch events, and starts over if the stream is
// interrupted. Manager reachability is not stored in any object and produces no events, so it is polled.
import type { Node, Service, Task, WatchMessage } from "@swarmkit/proto/types";
import { ObjectTable } from "../base/object-table.ts";
import { TimedIterator } from "../base/timed-iterator.ts";
import { RpcError } from "../client/rpc-error.ts";
import { describeTrouble, isPassing } from "../client/trouble.ts";
import { toPrintable } from "../format/printable.ts";
import type { CommandContext } from "../framework/context.ts";
import {
  type ManagerStatuses,
  sameStatuses,
  statusesOf,
  withStatuses,
} from "../top/manager-statuses.ts";
import type { Swarm, SwarmSnapshot } from "../top/swarm.ts";

/** Minimum interval between snapshots. A busy swarm changes faster than a person can read. */
const frameMs = 200;
const retryDelayMs = 1000;
/** Interval for polling the managers, which is cheap because there are few. */
const managersDelayMs = 1000;

/**
 * Returns when the signal is aborted and the client is closed. Throws if the first attempt fails, or later on a
 * permanent error.
 */
export async function* watchSwarm(
  context: CommandContext,
  signal: AbortSignal,
): AsyncGenerator<SwarmSnapshot, void, undefined> {
  let last: Swarm | undefined;
  while (!signal.aborted) {
    try {
      for await (const swarm of follow(context, signal)) {
        last = swarm;
        yield { swarm, trouble: undefined };
      }
    } catch (error) {
      if (signal.aborted) return;
      if (last === undefined || !isPassing(error)) throw error;
      yield { swarm: last, trouble: toPrintable(describeTrouble(error)) };
      await context.pause(retryDelayMs, signal);
    }
  }
}

async function* follow(
  { client, pause, now }: CommandContext,
  signal: AbortSignal,
): AsyncGenerator<Swarm, void, undefined> {
  const entries = ["node", "service", "task"].map((kind) => ({ kind, action: 7 }));
  const messages = new TimedIterator(client.watch({ entries }), pause);
  try {
    // The first message confirms that the watch is established.
    await messages.next(Infinity);
    const [{ nodes }, { services }, { tasks }] = await Promise.all([
      client.call("ListNodes", {}),
      client.call("ListServices", {}),
      client.call("ListTasks", {}),
    ]);
    const tables = new Tables({ nodes, services, tasks });
    const managers = new ManagerPoller(client, now);
    for (;;) {
      yield tables.toSwarm();
      const frameDueMs = now() + frameMs;
      let result = await messages.next(managersDelayMs);
      while (result === undefined && !signal.aborted && !tables.applyManagers(managers.poll())) {
        result = await messages.next(managersDelayMs);
      }
      if (signal.aborted) return;
      while (result !== undefined) {
        if (result.done === true) throw new RpcError("UNAVAILABLE", "the watch stream closed");
        tables.apply(result.value);
        const leftMs = frameDueMs - now();
        if (leftMs <= 0) break;
        result = await messages.next(leftMs);
      }
      tables.applyManagers(managers.poll());
    }
  } finally {
    messages.close();
  }
}

/** Polls the managers in the background, because the request is slow when there is no leader. */
class ManagerPoller {
  readonly #client: CommandContext["client"];
  readonly #now: () => number;
  #isOpen = false;
  #dueMs: number;
  #answer: readonly Node[] | undefined;
  #error: unknown;

  constructor(client: CommandContext["client"], now: () => number) {
    this.#client = client;
    this.#now = now;
    this.#dueMs = now() + managersDelayMs;
  }

  /**
   * Returns the latest response not yet returned, and starts the next request when it is due. Rethrows a request's
   * error.
   */
  poll(): readonly Node[] | undefined {
    if (this.#error !== undefined) throw this.#error;
    const answer = this.#answer;
    this.#answer = undefined;
    if (!this.#isOpen && this.#now() >= this.#dueMs) void this.#ask();
    return answer;
  }

  async #ask(): Promise<void> {
    this.#isOpen = true;
    try {
      const { nodes } = await this.#client.call("ListNodes", { filters: { roles: ["MANAGER"] } });
      this.#answer = nodes;
    } catch (error) {
      this.#error = error;
    }
    this.#isOpen = false;
    this.#dueMs = this.#now() + managersDelayMs;
  }
}

class Tables {
  #statuses: ManagerStatuses;
  readonly #nodes: ObjectTable<Node>;
  readonly #services: ObjectTable<Service>;
  readonly #tasks: ObjectTable<Task>;

  constructor({ nodes, services, tasks }: Swarm) {
    this.#nodes = new ObjectTable(nodes);
    this.#statuses = statusesOf(nodes);
    this.#services = new ObjectTable(services);
    this.#tasks = new ObjectTable(tasks);
  }

  apply({ events }: WatchMessage): void {
    for (const { action, object } of events) {
      this.#nodes.apply(action, object?.node);
      this.#services.apply(action, object?.service);
      this.#tasks.apply(action, object?.task);
    }
  }

  /** Applies the managers' statuses. Returns false if nothing changed. */
  applyManagers(managers: readonly Node[] | undefined): boolean {
    if (managers === undefined) return false;
    const statuses = statusesOf(managers);
    if (sameStatuses(statuses, this.#statuses)) return false;
    this.#statuses = statuses;
    return true;
  }

  toSwarm(): Swarm {
    const nodes = withStatuses(this.#nodes.all, this.#statuses);
    return { nodes, services: this.#services.all, tasks: this.#tasks.all };
  }
}
