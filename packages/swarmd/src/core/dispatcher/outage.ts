// When most nodes fall silent together, the leader's own connectivity is the likelier fault. The nodes then stay UNKNOWN
// for a bounded time, which keeps their tasks and routes. If they do go DOWN, the first ones to return wait for the rest,
// so that they do not get all the work.
import type { Node } from "@swarmkit/proto/types";
import { outageMessages } from "@swarmkit/spec/fitness";
import { earliest, type Millis } from "../lib/time.ts";
import { isPendingNode } from "../model/pending-node.ts";
import type { ReadView } from "../store/types.ts";
import { outagePeriods, stragglerMs } from "./limits.ts";

/** Whether the silent nodes are most of the swarm, or all of its workers. */
export function isOutage(view: ReadView, isSilent: (nodeId: string) => boolean): boolean {
  const nodes = view.find("node", { by: "all" }).filter(isExpected);
  const silent = nodes.filter(({ id }) => isSilent(id));
  // The leader has a quorum, so silent managers alone cast no doubt on it.
  const silentWorkers = silent.filter(isWorker).length;
  if (silentWorkers < 2) return false;
  return silent.length > nodes.length / 2 || silentWorkers === nodes.filter(isWorker).length;
}

function isExpected(node: Node): boolean {
  const { description, spec, status } = node;
  // A drained worker may have been shut down on purpose.
  if (isWorker(node) && spec.availability === "DRAIN") return false;
  return status.state !== "DOWN" && description !== undefined && !isPendingNode(node);
}

function isWorker({ role }: Node): boolean {
  return role === "WORKER";
}

/** The node IDs whose waits have ended. */
export interface OutageExpiry {
  readonly lost: readonly string[];
  readonly settled: readonly string[];
}

export class Outage {
  /** The nodes that have timed out, and are not DOWN yet. */
  readonly #awaited = new Set<string>();
  /** The nodes that went DOWN in an outage. */
  readonly #lost = new Set<string>();
  /** The nodes that have returned from `#lost`, and get no new tasks yet. */
  readonly #settling = new Set<string>();
  #awaitedUntil: Millis = 0;
  /** When to check whether the outage is over. Postponed by each node that returns. */
  #reviewAt: Millis | undefined;

  /** Takes over a node from the previous leader. One that was settling does so again when it registers. */
  inherit({ id, status }: Node): void {
    if (status.message === outageMessages.expired || status.message === outageMessages.settling)
      this.#lost.add(id);
  }

  get isOngoing(): boolean {
    return this.#awaited.size > 0;
  }

  waitFor(nodeId: string, periodMs: Millis, now: Millis): void {
    if (!this.isOngoing) this.#awaitedUntil = now + outagePeriods * periodMs;
    this.#awaited.add(nodeId);
    this.#reviewAt ??= Math.min(now + stragglerMs, this.#awaitedUntil);
  }

  /** Called when a node registers. Returns the nodes that need not wait any longer. */
  noteReturn(nodeId: string, now: Millis): readonly string[] {
    const wasLost = this.#lost.delete(nodeId);
    if (wasLost) this.#settling.add(nodeId);
    if (this.#awaited.delete(nodeId) || wasLost) this.#reviewAt = now + stragglerMs;
    return this.#lost.size === 0 ? takeAll(this.#settling) : [];
  }

  isSettling(nodeId: string): boolean {
    return this.#settling.has(nodeId);
  }

  forget(nodeId: string): void {
    for (const nodeIds of [this.#awaited, this.#lost, this.#settling]) nodeIds.delete(nodeId);
  }

  /** `continues` tells whether most nodes are still silent. */
  takeExpired(now: Millis, continues: () => boolean): OutageExpiry {
    if (now < (this.nextDeadline() ?? Number.POSITIVE_INFINITY)) return { lost: [], settled: [] };
    const isOver = this.isOngoing && (now >= this.#awaitedUntil || !continues());
    const lost = isOver ? takeAll(this.#awaited) : [];
    for (const nodeId of lost) this.#lost.add(nodeId);
    this.#reviewAt = this.isOngoing ? Math.min(now + stragglerMs, this.#awaitedUntil) : undefined;
    return { lost, settled: takeAll(this.#settling) };
  }

  nextDeadline(): Millis | undefined {
    if (!this.isOngoing) return this.#reviewAt;
    // If the nodes begin to return at the last moment, the rest get a chance too.
    return earliest([this.#reviewAt, this.#awaitedUntil + stragglerMs]);
  }
}

function takeAll(nodeIds: Set<string>): readonly string[] {
  const taken = [...nodeIds];
  nodeIds.clear();
  return taken;
}
