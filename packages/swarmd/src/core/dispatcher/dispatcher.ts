// The leader's side of the agent protocol: sessions, heartbeats, task statuses and assignments. The shell owns the
// streams, authenticates callers, passes in requests and commits, and performs the returned effects in order.
//
// Methods receive two views of the state. `committed` is the state agreed by Raft, and is the only one ever sent to
// agents. `store` is the latest state, and is used for writes.

import type { Cluster, Node, Peer } from "@swarmkit/proto/types";
import {
  judgeFitness,
  outageMessages,
  slowRestartMessage,
  stopReasonOf,
} from "@swarmkit/spec/fitness";
import { encryptsNetworks } from "@swarmkit/spec/overlay";
import { findCluster } from "@swarmkit/spec/swarm-state";
import { affectsPlan } from "../floating-ip/plan.ts";
import { DeadlineQueue } from "../lib/deadline-queue.ts";
import type { IdSource } from "../lib/ids.ts";
import type { Load } from "../lib/load.ts";
import { type Outcome, type Refusal, succeed } from "../lib/outcome.ts";
import type { Prng } from "../lib/prng.ts";
import { earliest, type Millis } from "../lib/time.ts";
import { isPendingNode } from "../model/pending-node.ts";
import type { Batch, Commit, ReadView, StoreEvent } from "../store/types.ts";
import { AssignmentStreams } from "./assignment-streams.ts";
import { CloneDetector, sendEmptyAssignments } from "./clone-detector.ts";
import { ClusterInfo } from "./cluster-info.ts";
import {
  closeWith,
  type DispatcherEffect,
  type DispatcherEffects,
  type OpenAssignmentsInput,
  type OpenSessionInput,
  type SecretAnswer,
  type SessionCall,
  type StreamId,
  type TaskStatusInput,
  type VolumeStatusInput,
} from "./effects.ts";
import {
  gracePeriods,
  gracePeriodsUnknown,
  orphanAfterMs,
  unknownNodesMax,
  unknownNodesMs,
} from "./limits.ts";
import { reinstateLostTasks } from "./lost-tasks.ts";
import {
  heartbeatFailure,
  markDown,
  markReady,
  markUnknown,
  noteReady,
  orphanTasks,
  unknownHeartbeatFailure,
} from "./node-writes.ts";
import { isOutage, Outage } from "./outage.ts";
import { isExcluded } from "./plaintext-nodes.ts";
import {
  dispatcherStopped,
  mustDisconnect,
  nodeNotFound,
  sessionInvalid,
  streamReplaced,
  tooManySpares,
} from "./refusals.ts";
import { type Session, SessionTable } from "./session-table.ts";
import { TaskStatusQueue } from "./task-status-queue.ts";
import { markUnpublished } from "./volume-writes.ts";

export interface DispatcherOptions {
  /** Generates session IDs. */
  readonly ids: IdSource;
  /** The source of heartbeat jitter. */
  readonly prng: Prng;
  /** This leader's node ID, recorded as `appliedBy` in the statuses that it writes. */
  readonly leaderId: string;
}

/** A new dispatcher is created for each leadership term. Sessions do not carry over. */
export class Dispatcher {
  readonly #leaderId: string;
  readonly #clusterInfo = new ClusterInfo();
  readonly #sessions: SessionTable;
  readonly #clones: CloneDetector;
  readonly #assignments = new AssignmentStreams();
  readonly #statuses: TaskStatusQueue;
  readonly #outage = new Outage();
  /** When the tasks of each DOWN node become ORPHANED. */
  readonly #orphanings = new DeadlineQueue();
  /** Nodes that have not contacted this leader and still have to be marked UNKNOWN, and when to mark the next batch. */
  #unmarked: readonly string[] = [];
  #markAt: Millis | undefined;
  /** The node ID of each open stream. */
  readonly #nodeOfStream = new Map<StreamId, string>();
  #isStopped = false;

  constructor(options: DispatcherOptions) {
    this.#leaderId = options.leaderId;
    this.#sessions = new SessionTable(options);
    this.#clones = new CloneDetector(options.ids);
    this.#statuses = new TaskStatusQueue(options.leaderId);
  }

  get loads(): readonly Load[] {
    return [this.#sessions.load, this.#statuses.load];
  }

  /**
   * Starts a leadership term. Every node that is not DOWN becomes UNKNOWN until it registers or times out. Nodes are
   * marked in batches, so in a large swarm many register before they are marked.
   */
  start(store: Batch, now: Millis): void {
    const cluster = findCluster(store);
    if (cluster !== undefined) this.#clusterInfo.setCluster(cluster);
    this.#clusterInfo.setFloatingIp(store);
    const awaited: string[] = [];
    for (const node of store.find("node", { by: "all" })) {
      if (isPendingNode(node)) continue;
      this.#outage.inherit(node);
      if (node.status.state === "DOWN") {
        this.#orphanings.set(node.id, now + orphanAfterMs);
      } else {
        awaited.push(node.id);
      }
    }
    const { heartbeatPeriodMs } = this.#clusterInfo;
    this.#sessions.awaitNodes(awaited, heartbeatPeriodMs, now);
    for (const nodeId of awaited) {
      if (store.get("node", nodeId)?.status.message === slowRestartMessage)
        this.#sessions.awaitRestart(nodeId, gracePeriods, heartbeatPeriodMs, now);
    }
    this.#unmarked = awaited;
    this.#markSome(store, now);
  }

  /**
   * Dispatcher.Session: resumes the given session or registers the node. The first message is sent once the node's new
   * state is committed, either here or from `handle`.
   */
  openSession(
    input: OpenSessionInput,
    committed: ReadView,
    store: Batch,
    now: Millis,
  ): DispatcherEffects {
    const { nodeId, streamId } = input;
    if (this.#isStopped) return [closeWith(streamId, dispatcherStopped)];
    const node = store.get("node", nodeId);
    if (node === undefined) return [closeWith(streamId, nodeNotFound)];
    const effects: DispatcherEffect[] = [];
    const resumed = this.#sessions.check(input);
    if (resumed.ok) {
      effects.push(...this.#closeSessionStream(resumed.value, streamReplaced));
    } else {
      const replaced = this.#sessions.get(nodeId);
      const claim = this.#clones.classify(input, { node, current: replaced, now });
      if (claim === "clone") {
        return this.#openSpare(input, committed.get("node", nodeId) ?? node, store, now);
      }
      const registered = this.#sessions.register(nodeId, now, {
        since: this.#clones.sinceOf(input, now),
        isUrgent: claim === "displaced",
      });
      if (!registered.ok) return [closeWith(streamId, registered)];
      if (replaced !== undefined) {
        this.#clones.replaced(replaced);
        effects.push(...this.#closeStreams(replaced, sessionInvalid));
      }
    }
    if (node.status.state === "DOWN") reinstateLostTasks(node, store);
    for (const id of this.#outage.noteReturn(nodeId, now)) this.#noteReady(id, store);
    markReady(nodeId, { ...input, message: this.#messageFor(nodeId) }, store);
    this.#orphanings.delete(nodeId);
    this.#clusterInfo.shares.set(nodeId, input.forwardedBy ?? this.#leaderId);
    this.#sessions.recordHeartbeat(nodeId, this.#clusterInfo.heartbeatPeriodMs, now);
    const session = this.#sessions.get(nodeId);
    if (session === undefined) return effects;
    const awaitedVersion = store.get("node", nodeId)?.meta.version.index ?? 0;
    session.stream = { id: streamId, awaitedVersion, sentNode: undefined };
    this.#nodeOfStream.set(streamId, nodeId);
    return [...effects, ...this.#sendNode(session, committed.get("node", nodeId))];
  }

  /**
   * Dispatcher.Assignments and Dispatcher.Tasks: sends the node's complete set. Later changes are sent from `handle`
   * and `tick`.
   */
  openAssignments(
    input: OpenAssignmentsInput,
    committed: ReadView,
    now: Millis,
  ): DispatcherEffects {
    const { nodeId, streamId } = input;
    const spare = this.#clones.find(input);
    if (spare !== undefined) {
      spare.streams.add(streamId);
      return sendEmptyAssignments(streamId, input.form ?? "assignments");
    }
    const session = this.#check(input);
    if (!session.ok) return [closeWith(streamId, session)];
    const effects = this.#closeAssignments(nodeId, streamReplaced);
    this.#nodeOfStream.set(streamId, nodeId);
    return [...effects, ...this.#assignments.open(input, committed, now)];
  }

  /** Handles a secret driver's response or failure. */
  answerSecret(answer: SecretAnswer, committed: ReadView, now: Millis): DispatcherEffects {
    const nodeId = this.#nodeOfStream.get(answer.streamId);
    if (nodeId === undefined) return [];
    this.#assignments.answerSecret(nodeId, answer, committed);
    return this.#assignments.flush(committed, now);
  }

  /**
   * Handles a stream closed by the agent or the network. The session survives as long as heartbeats arrive, but a node
   * that lost its connection gets only the grace period of a small swarm.
   */
  closeStream(streamId: StreamId, now: Millis): void {
    this.#clones.closeStream(streamId);
    const nodeId = this.#nodeOfStream.get(streamId);
    this.#nodeOfStream.delete(streamId);
    if (nodeId === undefined) return;
    const session = this.#sessions.get(nodeId);
    if (session?.stream?.id === streamId) {
      session.stream = undefined;
      this.#sessions.connectionLost(nodeId, this.#clusterInfo.heartbeatPeriodMs, now);
    }
    if (this.#assignments.idOf(nodeId) === streamId) this.#assignments.close(nodeId);
  }

  /** Dispatcher.Heartbeat: returns the time until the next heartbeat is expected. */
  heartbeat(input: SessionCall, now: Millis): Outcome<{ readonly periodMs: Millis }> {
    const spare = this.#clones.find(input);
    if (spare !== undefined) {
      const { heartbeatPeriodMs: periodMs } = this.#clusterInfo;
      this.#clones.recordHeartbeat(spare, periodMs, now);
      return succeed({ periodMs });
    }
    const session = this.#check(input);
    if (!session.ok) return session;
    const periodMs = this.#sessions.recordHeartbeat(
      input.nodeId,
      this.#clusterInfo.heartbeatPeriodMs,
      now,
    );
    return succeed({ periodMs });
  }

  /** Dispatcher.UpdateTaskStatus: responds before the statuses are committed, as SwarmKit does. */
  updateTaskStatus(input: TaskStatusInput, store: Batch, now: Millis): Outcome<void> {
    // Ignore statuses from a clone, since it does not run the node's tasks.
    if (this.#clones.find(input) !== undefined) return succeed(undefined);
    const session = this.#check(input);
    if (!session.ok) return session;
    const added = this.#statuses.add(input, store);
    if (added.ok) this.#statuses.flush(store, now);
    return added;
  }

  /** Dispatcher.UpdateVolumeStatus: responds before the statuses are committed. */
  updateVolumeStatus(input: VolumeStatusInput, store: Batch): Outcome<void> {
    if (this.#clones.find(input) !== undefined) return succeed(undefined);
    const session = this.#check(input);
    if (!session.ok) return session;
    for (const { id, unpublished } of input.updates) {
      if (unpublished) markUnpublished(id, input.nodeId, store);
    }
    return succeed(undefined);
  }

  /** Updates the list of managers that agents can connect to. */
  setManagers(peers: readonly Peer[]): DispatcherEffects {
    return this.#clusterInfo.setManagers(peers) ? this.#broadcast() : [];
  }

  /** Updates the node IDs of the managers that this leader cannot currently reach. */
  setUnreachable(nodeIds: readonly string[], now: Millis): DispatcherEffects {
    return this.#clusterInfo.absences.setUnreachable(nodeIds, now) ? this.#broadcast() : [];
  }

  handle(commit: Commit, committed: ReadView, now: Millis): DispatcherEffects {
    this.#assignments.observe(commit, committed, now);
    const effects: DispatcherEffect[] = [];
    for (const event of commit.events) {
      this.#assignments.note(event);
      if (event.table !== "task") effects.push(...this.#handleEvent(event, committed));
    }
    const needsPlan = commit.events.some(affectsPlan) && this.#clusterInfo.setFloatingIp(committed);
    if (needsPlan) effects.push(...this.#broadcast(needsPlan));
    return [...effects, ...this.#assignments.flush(committed, now)];
  }

  tick(committed: ReadView, store: Batch, now: Millis): DispatcherEffects {
    const effects = this.#expireNodes(store, now);
    for (const nodeId of this.#clones.takeExpired(now)) this.#noteReady(nodeId, store);
    for (const nodeId of this.#orphanings.takeDue(now)) {
      orphanTasks(nodeId, { leaderId: this.#leaderId, now }, store);
    }
    if (this.#markAt !== undefined && this.#markAt <= now) this.#markSome(store, now);
    this.#statuses.flush(store, now);
    const updates = this.#clusterInfo.absences.tick(now) ? this.#broadcast() : [];
    return [...effects, ...updates, ...this.#assignments.tick(committed, store, now)];
  }

  nextDeadline(): Millis | undefined {
    return earliest([
      this.#sessions.nextDeadline(),
      this.#clones.nextDeadline(),
      this.#outage.nextDeadline(),
      this.#orphanings.next(),
      this.#markAt,
      this.#clusterInfo.absences.nextDeadline(),
      this.#statuses.flushAt,
      this.#assignments.nextDeadline(),
    ]);
  }

  /** Ends the leadership term and disconnects all agents, so that they look for the next leader. */
  stop(): DispatcherEffects {
    this.#isStopped = true;
    const effects = [...this.#sessions.values()].flatMap((session) =>
      this.#closeStreams(session, mustDisconnect),
    );
    const clones = this.#clones.releaseAll();
    return [...effects, ...clones.map((streamId) => closeWith(streamId, mustDisconnect))];
  }

  /** Gives a cloned machine a spare session, which works like any other but has no tasks. */
  #openSpare(input: OpenSessionInput, node: Node, store: Batch, now: Millis): DispatcherEffects {
    const { nodeId, streamId } = input;
    const opened = this.#clones.open(input, input.description);
    if (opened === undefined) return [closeWith(streamId, tooManySpares)];
    const { isNew, spare } = opened;
    spare.streams.add(streamId);
    this.#clones.recordHeartbeat(spare, this.#clusterInfo.heartbeatPeriodMs, now);
    const message = this.#clusterInfo.toMessage(spare.id, node);
    const effects = [{ kind: "session-message", streamId, message }] as const;
    if (!isNew) return effects;
    this.#noteReady(nodeId, store);
    const original = { hostname: node.description?.hostname ?? "", address: node.status.addr };
    return [...effects, { kind: "clone-found", streamId, nodeId, original, clone: spare.machine }];
  }

  #releaseClones(nodeId: string): DispatcherEffects {
    return this.#clones.release(nodeId).map((streamId) => closeWith(streamId, mustDisconnect));
  }

  #markSome(store: Batch, now: Millis): void {
    const silent = this.#unmarked.filter((nodeId) => this.#sessions.get(nodeId) === undefined);
    for (const nodeId of silent.slice(0, unknownNodesMax)) markUnknown(nodeId, store);
    this.#unmarked = silent.slice(unknownNodesMax);
    this.#markAt = this.#unmarked.length === 0 ? undefined : now + unknownNodesMs;
  }

  #check(call: SessionCall): Outcome<Session> {
    return this.#isStopped ? dispatcherStopped : this.#sessions.check(call);
  }

  #handleEvent(event: StoreEvent, committed: ReadView): DispatcherEffects {
    if (event.table === "cluster" && event.kind !== "remove")
      return this.#handleCluster(event.object);
    if (event.table !== "node") return [];
    const { id } = event.object;
    if (event.kind === "remove") return this.#forgetNode(id);
    const session = this.#sessions.get(id);
    return session === undefined ? [] : this.#sendNode(session, committed.get("node", id));
  }

  #handleCluster(cluster: Cluster): DispatcherEffects {
    const messages = this.#clusterInfo.setCluster(cluster) ? this.#broadcast() : [];
    if (encryptsNetworks(cluster.spec)) return messages;
    // Nodes that the policy excluded from overlay networks describe themselves again when they reconnect.
    const closed = [...this.#sessions.values()]
      .filter(({ stream }) => isExcluded(stream?.sentNode))
      .flatMap((session) => this.#closeStreams(session, mustDisconnect));
    return [...messages, ...closed];
  }

  /** Sends the node object once it has reached the awaited version, and whenever it is newer than the last one sent. */
  #sendNode(session: Session, node: Node | undefined): DispatcherEffects {
    const { stream } = session;
    if (stream === undefined || node === undefined) return [];
    const version = node.meta.version.index;
    if (version < stream.awaitedVersion) return [];
    if (stream.sentNode !== undefined && version <= stream.sentNode.meta.version.index) return [];
    stream.sentNode = node;
    const message = this.#clusterInfo.toMessage(session.id, node);
    return [{ kind: "session-message", streamId: stream.id, message }];
  }

  /** Sends a session message on every stream that has already received its first message. */
  #broadcast(isRecipient: (node: Node) => boolean = () => true): DispatcherEffects {
    return [...this.#sessions.values()].flatMap(({ id, stream }): DispatcherEffects => {
      if (stream?.sentNode === undefined || !isRecipient(stream.sentNode)) return [];
      const message = this.#clusterInfo.toMessage(id, stream.sentNode);
      return [{ kind: "session-message", streamId: stream.id, message }];
    });
  }

  #messageFor(nodeId: string): string {
    const isSettling = this.#outage.isSettling(nodeId);
    return isSettling ? outageMessages.settling : this.#clones.messageFor(nodeId);
  }

  #noteReady(nodeId: string, store: Batch): void {
    noteReady(nodeId, this.#messageFor(nodeId), store);
  }

  #expireNodes(store: Batch, now: Millis): DispatcherEffects {
    const { heartbeatPeriodMs } = this.#clusterInfo;
    const areMostSilent = (): boolean => isOutage(store, (id) => this.#sessions.isSilent(id, now));
    const { lost, settled } = this.#outage.takeExpired(now, areMostSilent);
    for (const nodeId of lost) this.#loseNode(nodeId, outageMessages.expired, store, now);
    for (const nodeId of settled) this.#noteReady(nodeId, store);
    const expired = this.#sessions.takeExpired(now, heartbeatPeriodMs);
    const waits = expired.length > 0 && (this.#outage.isOngoing || areMostSilent());
    return expired.flatMap((nodeId) => {
      const session = this.#sessions.end(nodeId);
      const node = store.get("node", nodeId);
      // A node that the previous leader awaited may be only moments behind the others.
      const wasAwaited = judgeFitness(node).contact === "outage";
      const isRestarting = stopReasonOf(node) === "restart" && !wasAwaited;
      if (isRestarting && node?.status.message !== slowRestartMessage) {
        const spentPeriods = session ? gracePeriods : gracePeriodsUnknown;
        this.#sessions.awaitRestart(nodeId, spentPeriods, heartbeatPeriodMs, now);
        markUnknown(nodeId, store, slowRestartMessage);
      } else if (waits || wasAwaited) {
        this.#outage.waitFor(nodeId, heartbeatPeriodMs, now);
        markUnknown(nodeId, store, outageMessages.awaited);
      } else
        this.#loseNode(nodeId, session ? heartbeatFailure : unknownHeartbeatFailure, store, now);
      return this.#disconnect(nodeId, session);
    });
  }

  #loseNode(nodeId: string, reason: string, store: Batch, now: Millis): void {
    markDown(nodeId, reason, store);
    this.#orphanings.set(nodeId, now + orphanAfterMs);
  }

  #forgetNode(nodeId: string): DispatcherEffects {
    this.#orphanings.delete(nodeId);
    this.#outage.forget(nodeId);
    return this.#disconnect(nodeId, this.#sessions.forget(nodeId));
  }

  #disconnect(nodeId: string, session: Session | undefined): DispatcherEffects {
    this.#clusterInfo.shares.delete(nodeId);
    const released = this.#releaseClones(nodeId);
    if (session === undefined) return released;
    return [...this.#closeStreams(session, mustDisconnect), ...released];
  }

  #closeStreams(session: Session, refusal: Refusal): DispatcherEffects {
    const sessionStream = this.#closeSessionStream(session, refusal);
    return [...sessionStream, ...this.#closeAssignments(session.nodeId, refusal)];
  }

  #closeSessionStream(session: Session, refusal: Refusal): DispatcherEffects {
    const { stream } = session;
    if (stream === undefined) return [];
    session.stream = undefined;
    this.#nodeOfStream.delete(stream.id);
    return [closeWith(stream.id, refusal)];
  }

  #closeAssignments(nodeId: string, refusal: Refusal): DispatcherEffects {
    const streamId = this.#assignments.close(nodeId);
    if (streamId === undefined) return [];
    this.#nodeOfStream.delete(streamId);
    return [closeWith(streamId, refusal)];
  }
}
