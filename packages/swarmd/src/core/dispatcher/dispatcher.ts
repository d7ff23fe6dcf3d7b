// The leader's side of every agent: sessions, heartbeats, task status, assignments. Pure: the shell owns
// the streams, feeds calls and commits in, and does what the returned effects say, in their order.
//
// Two views of the state come in. `committed` is what Raft has agreed on: only that is ever told to an
// agent. `store` is the newest state, for writing. The caller's identity is checked by the shell.
import type { Cluster, Node, Peer } from "@swarmkit/proto/types";
import { DeadlineQueue } from "../lib/deadline-queue.ts";
import type { IdSource } from "../lib/ids.ts";
import type { Load } from "../lib/load.ts";
import { type Outcome, type Refusal, succeed } from "../lib/outcome.ts";
import type { Prng } from "../lib/prng.ts";
import { earliest, type Millis } from "../lib/time.ts";
import { isPendingNode } from "../model/pending-node.ts";
import { findCluster } from "../store/find-cluster.ts";
import type { Batch, Commit, ReadView, StoreEvent } from "../store/types.ts";
import { AssignmentStreams } from "./assignment-streams.ts";
import { ClusterFacts } from "./cluster-facts.ts";
import { Copies, tellNothing } from "./copies.ts";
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
import { orphanAfterMs, unknownNodesMax, unknownNodesMs } from "./limits.ts";
import {
  heartbeatFailure,
  markDown,
  markReady,
  markUnknown,
  noteReady,
  orphanTasks,
  unknownHeartbeatFailure,
} from "./node-writes.ts";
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
  /** Gives session ids. */
  readonly ids: IdSource;
  /** For the heartbeat's jitter. */
  readonly prng: Prng;
  /** Node id of this leader: `appliedBy` of the statuses it writes. */
  readonly leaderId: string;
}

/** Made anew at each leadership; sessions of an earlier one are unknown to it. */
export class Dispatcher {
  readonly #leaderId: string;
  readonly #facts = new ClusterFacts();
  readonly #sessions: SessionTable;
  readonly #copies: Copies;
  readonly #assignments = new AssignmentStreams();
  readonly #statuses: TaskStatusQueue;
  /** When the tasks of DOWN nodes are given up. */
  readonly #orphanings = new DeadlineQueue();
  /** Nodes that this leader has not heard of, and that may not be marked as UNKNOWN yet; and when to go on with it. */
  #unmarked: readonly string[] = [];
  #markAt: Millis | undefined;
  /** Node of each open stream. */
  readonly #nodeOfStream = new Map<StreamId, string>();
  #isStopped = false;

  constructor(options: DispatcherOptions) {
    this.#leaderId = options.leaderId;
    this.#sessions = new SessionTable(options);
    this.#copies = new Copies(options.ids);
    this.#statuses = new TaskStatusQueue(options.leaderId);
  }

  get loads(): readonly Load[] {
    return [this.#sessions.load, this.#statuses.load];
  }

  /**
   * A new leader has heard of no node yet: each that was not DOWN is UNKNOWN until it comes, or is late. Of thousands
   * many are back before it is their turn to be marked.
   */
  start(store: Batch, now: Millis): void {
    const cluster = findCluster(store);
    if (cluster !== undefined) this.#facts.setCluster(cluster);
    const awaited: string[] = [];
    for (const node of store.find("node", { by: "all" })) {
      if (isPendingNode(node)) continue;
      if (node.status.state === "DOWN") {
        this.#orphanings.set(node.id, now + orphanAfterMs);
      } else {
        awaited.push(node.id);
      }
    }
    this.#sessions.awaitNodes(awaited, this.#facts.heartbeatPeriodMs, now);
    this.#unmarked = awaited;
    this.#markSome(store, now);
  }

  /**
   * Dispatcher.Session: resumes the named session, or registers the node. Its first message comes when
   * the node's new state is committed, here or from `handle`.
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
      const claim = this.#copies.judge(input, { node, current: replaced, now });
      if (claim === "copy") {
        return this.#openSpare(input, committed.get("node", nodeId) ?? node, store, now);
      }
      const registered = this.#sessions.register(nodeId, now, {
        since: this.#copies.sinceOf(input, now),
        isUrgent: claim === "robbed",
      });
      if (!registered.ok) return [closeWith(streamId, registered)];
      if (replaced !== undefined) {
        this.#copies.replaced(replaced);
        effects.push(...this.#closeStreams(replaced, sessionInvalid));
      }
    }
    markReady(nodeId, { ...input, message: this.#copies.messageFor(nodeId) }, store);
    this.#orphanings.delete(nodeId);
    this.#facts.shares.set(nodeId, input.forwardedBy ?? this.#leaderId);
    this.#sessions.beat(nodeId, this.#facts.heartbeatPeriodMs, now);
    const session = this.#sessions.get(nodeId);
    if (session === undefined) return effects;
    const awaitedVersion = store.get("node", nodeId)?.meta.version.index ?? 0;
    session.stream = { id: streamId, awaitedVersion, toldNode: undefined };
    this.#nodeOfStream.set(streamId, nodeId);
    return [...effects, ...this.#tellNode(session, committed.get("node", nodeId))];
  }

  /** Dispatcher.Assignments and Tasks: all that the node has now, changes from `handle` and `tick`. */
  openAssignments(
    input: OpenAssignmentsInput,
    committed: ReadView,
    now: Millis,
  ): DispatcherEffects {
    const { nodeId, streamId } = input;
    const spare = this.#copies.find(input);
    if (spare !== undefined) {
      spare.streams.add(streamId);
      return tellNothing(streamId, input.form ?? "assignments");
    }
    const session = this.#check(input);
    if (!session.ok) return [closeWith(streamId, session)];
    const effects = this.#closeAssignments(nodeId, streamReplaced);
    this.#nodeOfStream.set(streamId, nodeId);
    return [...effects, ...this.#assignments.open(input, committed, now)];
  }

  /** A secret's driver has given a value, or will not. */
  answerSecret(answer: SecretAnswer, committed: ReadView, now: Millis): DispatcherEffects {
    const nodeId = this.#nodeOfStream.get(answer.streamId);
    if (nodeId === undefined) return [];
    this.#assignments.answerSecret(nodeId, answer, committed);
    return this.#assignments.flush(committed, now);
  }

  /**
   * The agent, or the network, has ended a stream. The session goes on while the node beats; one that has lost its
   * connection is not given more time than a small swarm's.
   */
  closeStream(streamId: StreamId, now: Millis): void {
    this.#copies.closeStream(streamId);
    const nodeId = this.#nodeOfStream.get(streamId);
    this.#nodeOfStream.delete(streamId);
    if (nodeId === undefined) return;
    const session = this.#sessions.get(nodeId);
    if (session?.stream?.id === streamId) {
      session.stream = undefined;
      this.#sessions.connectionLost(nodeId, this.#facts.heartbeatPeriodMs, now);
    }
    if (this.#assignments.idOf(nodeId) === streamId) this.#assignments.close(nodeId);
  }

  /** Dispatcher.Heartbeat: gives the time until the next is expected. */
  heartbeat(input: SessionCall, now: Millis): Outcome<{ readonly periodMs: Millis }> {
    const spare = this.#copies.find(input);
    if (spare !== undefined) {
      const { heartbeatPeriodMs: periodMs } = this.#facts;
      this.#copies.beat(spare, periodMs, now);
      return succeed({ periodMs });
    }
    const session = this.#check(input);
    if (!session.ok) return session;
    const periodMs = this.#sessions.beat(input.nodeId, this.#facts.heartbeatPeriodMs, now);
    return succeed({ periodMs });
  }

  /** Dispatcher.UpdateTaskStatus: answered before it is committed, as SwarmKit does. */
  updateTaskStatus(input: TaskStatusInput, store: Batch, now: Millis): Outcome<void> {
    // What a copy makes of the node's tasks is not what becomes of them.
    if (this.#copies.find(input) !== undefined) return succeed(undefined);
    const session = this.#check(input);
    if (!session.ok) return session;
    const added = this.#statuses.add(input, store);
    if (added.ok) this.#statuses.flush(store, now);
    return added;
  }

  /** Dispatcher.UpdateVolumeStatus: answered before it is committed. */
  updateVolumeStatus(input: VolumeStatusInput, store: Batch): Outcome<void> {
    if (this.#copies.find(input) !== undefined) return succeed(undefined);
    const session = this.#check(input);
    if (!session.ok) return session;
    for (const { id, unpublished } of input.updates) {
      if (unpublished) markUnpublished(id, input.nodeId, store);
    }
    return succeed(undefined);
  }

  /** The managers that agents may turn to have changed. */
  setManagers(peers: readonly Peer[]): DispatcherEffects {
    return this.#facts.setManagers(peers) ? this.#tellAll() : [];
  }

  /** Node ids of the managers that this leader does not reach now. */
  setUnreached(nodeIds: readonly string[], now: Millis): DispatcherEffects {
    return this.#facts.absences.setUnreached(nodeIds, now) ? this.#tellAll() : [];
  }

  handle(commit: Commit, committed: ReadView, now: Millis): DispatcherEffects {
    this.#assignments.observe(commit, committed, now);
    const effects = commit.events.flatMap((event) => this.#learn(event, committed));
    return [...effects, ...this.#assignments.flush(committed, now)];
  }

  tick(committed: ReadView, store: Batch, now: Millis): DispatcherEffects {
    const effects = this.#sessions
      .takeSilent(now, this.#facts.heartbeatPeriodMs)
      .flatMap((nodeId) => this.#loseNode(nodeId, store, now));
    for (const nodeId of this.#copies.takeSilent(now)) {
      noteReady(nodeId, this.#copies.messageFor(nodeId), store);
    }
    for (const nodeId of this.#orphanings.takeDue(now)) {
      orphanTasks(nodeId, { leaderId: this.#leaderId, now }, store);
    }
    if (this.#markAt !== undefined && this.#markAt <= now) this.#markSome(store, now);
    this.#statuses.flush(store, now);
    const news = this.#facts.absences.tick(now) ? this.#tellAll() : [];
    return [...effects, ...news, ...this.#assignments.tick(committed, store, now)];
  }

  nextDeadline(): Millis | undefined {
    return earliest([
      this.#sessions.nextDeadline(),
      this.#copies.nextDeadline(),
      this.#orphanings.next(),
      this.#markAt,
      this.#facts.absences.nextDeadline(),
      this.#statuses.flushAt,
      this.#assignments.nextDeadline(),
    ]);
  }

  /** Leadership ends: agents are sent away to find the next leader. */
  stop(): DispatcherEffects {
    this.#isStopped = true;
    const effects = [...this.#sessions.values()].flatMap((session) =>
      this.#closeStreams(session, mustDisconnect),
    );
    const copies = this.#copies.releaseAll();
    return [...effects, ...copies.map((streamId) => closeWith(streamId, mustDisconnect))];
  }

  /** The machine has a session like any other, but nothing to do. */
  #openSpare(input: OpenSessionInput, node: Node, store: Batch, now: Millis): DispatcherEffects {
    const { nodeId, streamId } = input;
    const opened = this.#copies.open(input, input.description);
    if (opened === undefined) return [closeWith(streamId, tooManySpares)];
    const { isNew, spare } = opened;
    spare.streams.add(streamId);
    this.#copies.beat(spare, this.#facts.heartbeatPeriodMs, now);
    const message = this.#facts.toMessage(spare.id, node);
    const effects = [{ kind: "session-message", streamId, message }] as const;
    if (!isNew) return effects;
    noteReady(nodeId, this.#copies.messageFor(nodeId), store);
    const keeper = { hostname: node.description?.hostname ?? "", address: node.status.addr };
    return [...effects, { kind: "copy-found", streamId, nodeId, keeper, copy: spare.machine }];
  }

  #releaseCopies(nodeId: string): DispatcherEffects {
    return this.#copies.release(nodeId).map((streamId) => closeWith(streamId, mustDisconnect));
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

  #learn(event: StoreEvent, committed: ReadView): DispatcherEffects {
    this.#assignments.note(event);
    if (event.table === "cluster" && event.kind !== "remove")
      return this.#learnCluster(event.object);
    if (event.table !== "node") return [];
    const { id } = event.object;
    if (event.kind === "remove") return this.#forgetNode(id);
    const session = this.#sessions.get(id);
    return session === undefined ? [] : this.#tellNode(session, committed.get("node", id));
  }

  #learnCluster(cluster: Cluster): DispatcherEffects {
    return this.#facts.setCluster(cluster) ? this.#tellAll() : [];
  }

  /** Sends the node when it is what the stream waits for, or newer than what was told. */
  #tellNode(session: Session, node: Node | undefined): DispatcherEffects {
    const { stream } = session;
    if (stream === undefined || node === undefined) return [];
    const version = node.meta.version.index;
    if (version < stream.awaitedVersion) return [];
    if (stream.toldNode !== undefined && version <= stream.toldNode.meta.version.index) return [];
    stream.toldNode = node;
    const message = this.#facts.toMessage(session.id, node);
    return [{ kind: "session-message", streamId: stream.id, message }];
  }

  /** Tells everyone who has had the first message already. */
  #tellAll(): DispatcherEffects {
    return [...this.#sessions.values()].flatMap(({ id, stream }): DispatcherEffects => {
      if (stream?.toldNode === undefined) return [];
      const message = this.#facts.toMessage(id, stream.toldNode);
      return [{ kind: "session-message", streamId: stream.id, message }];
    });
  }

  #loseNode(nodeId: string, store: Batch, now: Millis): DispatcherEffects {
    const session = this.#sessions.end(nodeId);
    this.#facts.shares.delete(nodeId);
    const reason = session === undefined ? unknownHeartbeatFailure : heartbeatFailure;
    markDown(nodeId, reason, store);
    this.#orphanings.set(nodeId, now + orphanAfterMs);
    const released = this.#releaseCopies(nodeId);
    if (session === undefined) return released;
    return [...this.#closeStreams(session, mustDisconnect), ...released];
  }

  #forgetNode(nodeId: string): DispatcherEffects {
    this.#orphanings.delete(nodeId);
    const session = this.#sessions.forget(nodeId);
    this.#facts.shares.delete(nodeId);
    const released = this.#releaseCopies(nodeId);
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
