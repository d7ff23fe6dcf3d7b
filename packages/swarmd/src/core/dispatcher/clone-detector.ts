// Detects cloned nodes: machines that share a state directory's contents, for example because they were created from a
// VM template that had already joined. Clones have the same certificate and node ID, so each would run all of the
// node's tasks. One machine therefore keeps the node's session, and the others get spare sessions with no tasks.
//
// A single machine may register again at any time: with no session ID after a restart, or with its last one after a
// failure. It never presents a session that it replaced itself. Two live clones, however, keep taking the session from
// each other, and each returns with its own replaced session ID. That pattern must occur twice, since a delayed request
// can mimic it once.
import type { Node, NodeDescription } from "@swarmkit/proto/types";
import { DeadlineQueue } from "../lib/deadline-queue.ts";
import type { IdSource } from "../lib/ids.ts";
import type { Millis } from "../lib/time.ts";
import { isSpareSessionId, toSpareSessionId } from "../model/spare-session.ts";
import type { DispatcherEffects, Machine, OpenSessionInput, StreamId } from "./effects.ts";
import {
  cloneReturns,
  cloneWindowMs,
  gracePeriods,
  replacedSessionsMax,
  sparesMax,
} from "./limits.ts";
import type { Session } from "./session-table.ts";

/** The session of a cloned machine that runs no tasks. */
export interface Spare {
  readonly id: string;
  readonly nodeId: string;
  readonly machine: Machine;
  /** The clone's session and assignments streams. */
  readonly streams: Set<StreamId>;
}

interface CloneEvidence {
  /**
   * Sessions that were replaced by another registration, newest last, with the time their machines first registered.
   */
  readonly replaced: readonly Pick<Session, "id" | "since">[];
  /** The times at which a machine returned with a replaced session. */
  readonly returns: readonly Millis[];
  /** The session that was current at the latest of those times. */
  readonly contested: string;
}

const none: CloneEvidence = { replaced: [], returns: [], contested: "" };

/** How to treat a machine that requests a session while the node already has one. */
export type Claim =
  /** Replace the existing session. There is no evidence of a second machine. */
  | "newer"
  /** Like "newer", but another machine took this one's session, so the registration rate limit does not apply. */
  | "displaced"
  /** The machine is a clone, and another machine keeps the tasks. */
  | "clone";

export class CloneDetector {
  readonly #ids: IdSource;
  readonly #evidenceByNode = new Map<string, CloneEvidence>();
  readonly #spares = new Map<string, Spare>();
  readonly #deadlines = new DeadlineQueue();

  constructor(ids: IdSource) {
    this.#ids = ids;
  }

  /**
   * Classifies a machine that requests a session other than `current`. Among clones, the first to register keeps the
   * tasks, because it has their data.
   */
  classify(
    { nodeId, sessionId }: Pick<OpenSessionInput, "nodeId" | "sessionId">,
    { node, current, now }: { node: Node; current: Session | undefined; now: Millis },
  ): Claim {
    // A spare stays a spare while the original machine is connected or expected. Once the node is DOWN, any clone may
    // take over.
    if (isSpareSessionId(sessionId)) return node.status.state === "DOWN" ? "newer" : "clone";
    if (current === undefined) return "newer";
    // If the original machine restarted, its previous stream has already closed.
    if (this.of(nodeId).length > 0) return current.stream === undefined ? "newer" : "clone";
    return this.#suspect(nodeId, { sessionId, current, now });
  }

  /** Returns when the machine that presents this session first registered. */
  sinceOf({ nodeId, sessionId }: { nodeId: string; sessionId: string }, now: Millis): Millis {
    const { replaced } = this.#evidenceByNode.get(nodeId) ?? none;
    return replaced.find(({ id }) => id === sessionId)?.since ?? now;
  }

  /** Records that a new registration replaced one of the node's sessions. */
  replaced({ id, nodeId, since }: Session): void {
    const evidence = this.#evidenceByNode.get(nodeId) ?? none;
    const replaced = [...evidence.replaced, { id, since }].slice(-replacedSessionsMax);
    this.#evidenceByNode.set(nodeId, { ...evidence, replaced });
  }

  /** Returns the machine's spare session, creating it if needed. Returns undefined if the node has too many. */
  open(
    input: { nodeId: string; sessionId: string; address: string },
    description: NodeDescription | undefined,
  ): { readonly spare: Spare; readonly isNew: boolean } | undefined {
    const { address, nodeId, sessionId } = input;
    const known = this.#spares.get(sessionId);
    if (known?.nodeId === nodeId) return { spare: known, isNew: false };
    if (this.of(nodeId).length >= sparesMax) return undefined;
    const machine = { address, hostname: description?.hostname ?? "" };
    const id = toSpareSessionId(this.#ids());
    const spare = { id, nodeId, machine, streams: new Set<StreamId>() };
    this.#spares.set(id, spare);
    return { spare, isNew: true };
  }

  find({ nodeId, sessionId }: { nodeId: string; sessionId: string }): Spare | undefined {
    const spare = this.#spares.get(sessionId);
    return spare?.nodeId === nodeId ? spare : undefined;
  }

  of(nodeId: string): readonly Spare[] {
    if (this.#spares.size === 0) return [];
    return [...this.#spares.values()].filter((spare) => spare.nodeId === nodeId);
  }

  recordHeartbeat({ id }: Spare, periodMs: Millis, now: Millis): void {
    this.#deadlines.set(id, now + periodMs * gracePeriods);
  }

  closeStream(streamId: StreamId): void {
    for (const { streams } of this.#spares.values()) streams.delete(streamId);
  }

  /** Expires spare sessions that missed their heartbeats. Returns the affected node IDs. */
  takeExpired(now: Millis): readonly string[] {
    const due = this.#deadlines.takeDue(now).flatMap((id) => this.#spares.get(id) ?? []);
    for (const { id } of due) this.#spares.delete(id);
    return [...new Set(due.map(({ nodeId }) => nodeId))];
  }

  nextDeadline(): Millis | undefined {
    return this.#deadlines.next();
  }

  /**
   * Drops the node's spare sessions once its main session has ended, so that a clone can claim it. Returns their
   * streams.
   */
  release(nodeId: string): readonly StreamId[] {
    this.#evidenceByNode.delete(nodeId);
    const spares = this.of(nodeId);
    for (const { id } of spares) {
      this.#spares.delete(id);
      this.#deadlines.delete(id);
    }
    return spares.flatMap(({ streams }) => [...streams]);
  }

  /** Like `release`, for all nodes. */
  releaseAll(): readonly StreamId[] {
    const nodeIds = new Set([...this.#spares.values()].map(({ nodeId }) => nodeId));
    return [...nodeIds].flatMap((nodeId) => this.release(nodeId));
  }

  /** Returns the node's status message, which is empty if it has no clones. */
  messageFor(nodeId: string): string {
    const machines = this.of(nodeId).map(({ machine }) => nameMachine(machine));
    if (machines.length === 0) return "";
    const [first, ...others] = machines;
    const who =
      others.length === 0 ? `${first} is a clone` : `${first} and ${others.length} more are clones`;
    return `${who} of this node and will receive no tasks: on each clone, empty the state directory and rejoin the swarm`;
  }

  #suspect(
    nodeId: string,
    { sessionId, current, now }: { sessionId: string; current: Session; now: Millis },
  ): Claim {
    const evidence = this.#evidenceByNode.get(nodeId) ?? none;
    const mine = evidence.replaced.find(({ id }) => id === sessionId);
    // An unused session is not evidence of a clone, because its response may simply have been lost.
    if (mine === undefined || !current.isUsed || evidence.contested === current.id) return "newer";
    const recent = evidence.returns.filter((at) => now - at <= cloneWindowMs);
    const returns = [...recent, now];
    this.#evidenceByNode.set(nodeId, { ...evidence, returns, contested: current.id });
    return returns.length < cloneReturns || mine.since < current.since ? "displaced" : "clone";
  }
}

function nameMachine({ address, hostname }: Machine): string {
  return hostname === "" ? address : `${hostname} (${address})`;
}

/** Sends an empty assignment set to a spare session. */
export function sendEmptyAssignments(
  streamId: StreamId,
  form: "assignments" | "tasks",
): DispatcherEffects {
  if (form === "tasks") return [{ kind: "tasks-message", streamId, message: { tasks: [] } }];
  const message = { type: "COMPLETE", appliesTo: "", resultsIn: "1", changes: [] } as const;
  return [{ kind: "assignments-message", streamId, message }];
}
