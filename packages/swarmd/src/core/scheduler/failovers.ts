// Decides when the replacement of a task that lost its node may start although its dependencies are not ready. That is
// at once, unless the whole swarm is recovering from an outage. Hosts boot at different speeds, and the tasks of the
// slower ones must not overtake their dependencies, or leave their volumes.
import type { Node, Task } from "@swarmkit/proto/types";
import { isTerminal } from "@swarmkit/spec";
import { judgeFitness } from "@swarmkit/spec/fitness";
import type { Millis } from "../lib/time.ts";
import { creationTime, statusTime } from "../model/task-time.ts";
import type { Term } from "../store/component.ts";
import type { ReadView, StoreEvent } from "../store/types.ts";
import { findLastPlaced } from "./slot-history.ts";
import type { CountsFrom } from "./start-conditions.ts";

/** How long after an outage of the whole swarm a missing node may still be booting. */
const recoveryMsMax: Millis = 5 * 60_000;

export class Failovers {
  /** The nodes that have not returned since the outage. */
  readonly #lateIds = new Set<string>();
  /** Infinite while no node is available. */
  #recoveryEndsAt: Millis = Number.NEGATIVE_INFINITY;
  #begunAt: Millis = Number.NEGATIVE_INFINITY;
  /** The nodes that have timed out since the managers restarted, perhaps with their hosts. */
  readonly #unheardIds = new Set<string>();
  #bootEndsAt: Millis = Number.NEGATIVE_INFINITY;
  /** Whether this leadership began with a restart of all hosts. Decided when the first silent node times out. */
  #isColdStart: boolean | undefined;

  begin(view: ReadView, { isFirst, since }: Term): void {
    this.#begunAt = since;
    if (isFirst) this.#bootEndsAt = since + recoveryMsMax;
    this.#noteOutage(view);
  }

  observe(event: StoreEvent, view: ReadView, countsFrom: CountsFrom, now: Millis): void {
    if (event.table !== "node") return;
    const { id, status } = event.object;
    if (event.kind === "remove" || status.state === "READY") this.#unheardIds.delete(id);
    if (event.kind === "remove") this.#lateIds.delete(id);
    else if (isOut(event.object)) {
      // A new leader marks every node UNKNOWN until it registers.
      const isSilent = event.kind === "update" && event.old.status.state === "UNKNOWN";
      if (isSilent && status.state === "DOWN") {
        this.#isColdStart ??= isColdStart(view, this.#begunAt, (task) => countsFrom(task) <= now);
        if (this.#isColdStart) this.#noteLate(id);
        if (now < this.#bootEndsAt) this.#unheardIds.add(id);
      }
      this.#noteOutage(view);
    } else if (status.state === "READY") {
      this.#lateIds.delete(id);
      this.#recoveryEndsAt = Math.min(this.#recoveryEndsAt, now + recoveryMsMax);
    }
  }

  /** Returns when the task may start regardless of its dependencies. Infinite if it is not a failover. */
  opensAt(task: Task, view: ReadView): Millis {
    // A global task cannot move to another node.
    const lost = task.nodeId === "" ? findLastPlaced(task, view) : undefined;
    if (lost === undefined) return Number.POSITIVE_INFINITY;
    const node = view.get("node", lost.nodeId);
    if (node !== undefined && !isEvicting(node)) return Number.POSITIVE_INFINITY;
    return this.#lateUntil(lost.nodeId);
  }

  /** Returns the time until which the node may still be booting. Weak evidence suffices, because its data is at stake. */
  awaitedUntil(nodeId: string): Millis {
    const lateUntil = this.#lateUntil(nodeId);
    return this.#unheardIds.has(nodeId) ? Math.max(lateUntil, this.#bootEndsAt) : lateUntil;
  }

  #lateUntil(nodeId: string): Millis {
    return this.#lateIds.has(nodeId) ? this.#recoveryEndsAt : Number.NEGATIVE_INFINITY;
  }

  #noteLate(nodeId: string): void {
    this.#lateIds.add(nodeId);
    this.#recoveryEndsAt = Math.max(this.#recoveryEndsAt, this.#begunAt + recoveryMsMax);
  }

  /** Dedicated managers can outlive all the nodes that run tasks. */
  #noteOutage(view: ReadView): void {
    const nodes = view.find("node", { by: "all" });
    if (!nodes.every(isOut)) return;
    for (const { id, status } of nodes) if (status.state === "DOWN") this.#lateIds.add(id);
    this.#recoveryEndsAt = Number.POSITIVE_INFINITY;
  }
}

function isEvicting(node: Node): boolean {
  const { contact, isDisabled } = judgeFitness(node);
  return contact === "down" || isDisabled || node.spec.availability === "DRAIN";
}

function isOut({ spec, status }: Node): boolean {
  return status.state === "DOWN" || spec.availability !== "ACTIVE";
}

/**
 * Whether the nodes that have reconnected had tasks and have lost them all. If only the previous leader's host failed,
 * their tasks are still running. Idle nodes prove nothing, and availability then comes first.
 */
function isColdStart(view: ReadView, begunAt: Millis, isTrusted: (task: Task) => boolean): boolean {
  const inherited = view
    .find("task", { by: "all" })
    .filter((task) => creationTime(task) < begunAt && task.jobIteration === undefined);
  return (
    inherited.some((task) => isTerminal(task.status.state) && statusTime(task) >= begunAt) &&
    !inherited.some((task) => task.status.state === "RUNNING" && isTrusted(task))
  );
}
