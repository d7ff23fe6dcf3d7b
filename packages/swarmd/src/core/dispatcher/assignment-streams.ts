import type { Task, TasksMessage } from "@swarmkit/proto/types";
import { usesGossip } from "@swarmkit/spec/swarmd-version";
import { DeadlineQueue } from "../lib/deadline-queue.ts";
import type { Millis } from "../lib/time.ts";
import type { Commit, ReadView, StoreEvent } from "../store/types.ts";
import { AssignmentSet } from "./assignment-set.ts";
import { Batcher } from "./batcher.ts";
import type { DispatcherEffect, OpenAssignmentsInput, SecretAnswer, StreamId } from "./effects.ts";
import {
  assignmentChangesMax,
  assignmentLeadMsMax,
  assignmentMessageMs,
  engineSettleMs,
} from "./limits.ts";
import { TaskBurst } from "./task-burst.ts";
import { isAssigned, isWorthSending } from "./task-updates.ts";

interface AssignmentStream {
  readonly id: StreamId;
  readonly tracker: AssignmentSet | TaskList;
  readonly batcher: Batcher;
}

/** Manages the assignments streams, at most one per node, and schedules their messages. */
export class AssignmentStreams {
  readonly #byNode = new Map<string, AssignmentStream>();
  /** The nodes that have pending changes, and when to send them. */
  readonly #flushes = new DeadlineQueue();
  /** When the manager is estimated to finish processing the messages sent so far. */
  #caughtUpAt: Millis = Number.NEGATIVE_INFINITY;
  readonly #burst = new TaskBurst();

  /** Opens a stream and sends the node's complete set. The node must not have another stream open. */
  open(
    { nodeId, streamId: id, form }: OpenAssignmentsInput,
    view: ReadView,
    now: Millis,
  ): readonly DispatcherEffect[] {
    const tracker = form === "tasks" ? new TaskList(nodeId) : new AssignmentSet(nodeId);
    const stream = { id, tracker, batcher: new Batcher() };
    this.#byNode.set(nodeId, stream);
    this.#flushes.delete(nodeId);
    return sendNext(stream, view, now);
  }

  /** Closes the node's stream and returns its ID. */
  close(nodeId: string): StreamId | undefined {
    const stream = this.#byNode.get(nodeId);
    this.#byNode.delete(nodeId);
    this.#flushes.delete(nodeId);
    return stream?.id;
  }

  idOf(nodeId: string): StreamId | undefined {
    return this.#byNode.get(nodeId)?.id;
  }

  /** Must be called for each commit, before `note` is called for its events. */
  observe(commit: Commit, view: ReadView, now: Millis): void {
    this.#burst.observe(commit, now);
    for (const { object, table } of commit.events) {
      if (table !== "task" || object.spec.attachment === undefined) continue;
      const node = view.get("node", object.nodeId);
      if (node === undefined || !usesGossip(node)) continue;
      this.#byNode.get(object.nodeId)?.batcher.hold(now + engineSettleMs);
    }
  }

  /** Records an event for the affected nodes. A later `flush` sends it when it is due. */
  note(event: StoreEvent): void {
    if (event.table === "task") {
      const { id, nodeId } = event.object;
      const tracker = this.#byNode.get(nodeId)?.tracker;
      if (event.kind === "remove") tracker?.noteRemoved(id);
      else tracker?.note(event.object);
      this.#plan(nodeId);
    } else if (event.table === "volume") {
      const before = event.kind === "update" ? event.old.publishStatus : [];
      for (const { nodeId } of [...before, ...event.object.publishStatus]) {
        const tracker = this.#byNode.get(nodeId)?.tracker;
        // Agents that use the legacy Tasks RPC do not support volumes.
        if (tracker instanceof AssignmentSet) tracker.noteVolume(event.object.id);
        this.#plan(nodeId);
      }
    }
  }

  /** Schedules a flush of the node's pending changes. */
  #plan(nodeId: string): void {
    const stream = this.#byNode.get(nodeId);
    if (stream === undefined || stream.tracker.notedCount === 0) return;
    const isFull = stream.tracker.notedCount >= assignmentChangesMax;
    this.#flushes.set(nodeId, isFull ? Number.NEGATIVE_INFINITY : stream.batcher.nextBatchAt);
  }

  /** Records a secret driver's response, which may unblock the task. */
  answerSecret(nodeId: string, { taskId, secretId, value }: SecretAnswer, view: ReadView): void {
    const stream = this.#byNode.get(nodeId);
    if (stream === undefined || stream.tracker instanceof TaskList) return;
    stream.tracker.drivers.answer(taskId, secretId, value);
    const task = view.get("task", taskId);
    if (task !== undefined) stream.tracker.note(task);
    this.#flushes.set(nodeId, stream.batcher.nextBatchAt);
  }

  /** Like `flush`, but called when a deadline is reached. `latest` also includes uncommitted writes. */
  tick(view: ReadView, latest: ReadView, now: Millis): readonly DispatcherEffect[] {
    this.#burst.tick(latest.count("task") > view.count("task"), now);
    return this.flush(view, now);
  }

  /** Returns the messages that are due, in a deterministic order. */
  flush(view: ReadView, now: Millis): readonly DispatcherEffect[] {
    if (now < this.#burst.endsAt) return [];
    const leadMs = Math.max(this.#caughtUpAt - now, 0);
    const countMax = Math.floor((assignmentLeadMsMax - leadMs) / assignmentMessageMs);
    return this.#flushes.takeDue(now, countMax).flatMap((nodeId): readonly DispatcherEffect[] => {
      const stream = this.#byNode.get(nodeId);
      if (stream === undefined) return [];
      this.#caughtUpAt = Math.max(this.#caughtUpAt, now) + assignmentMessageMs;
      return sendNext(stream, view, now);
    });
  }

  nextDeadline(): Millis | undefined {
    const next = this.#flushes.next();
    // Wait until half the send budget has recovered, to avoid waking up for every few messages.
    const roomAt = this.#caughtUpAt - assignmentLeadMsMax / 2;
    return next === undefined ? undefined : Math.max(next, this.#burst.mayEndAt, roomAt);
  }
}

/** Returns the effects that send the stream's next message, if there is one. */
function sendNext(
  { id: streamId, tracker, batcher }: AssignmentStream,
  view: ReadView,
  now: Millis,
): readonly DispatcherEffect[] {
  if (tracker instanceof TaskList) {
    const message = tracker.toMessage(view);
    batcher.recordBatch(message.tasks.length, now);
    return [{ kind: "tasks-message", streamId, message }];
  }
  const message = tracker.toMessage(view);
  const requests = tracker.drivers.takeRequests();
  const secretRequests = requests.map(
    (request) => ({ kind: "request-secret", streamId, request }) as const,
  );
  if (message === undefined) return secretRequests;
  batcher.recordBatch(message.changes.length, now);
  return [...secretRequests, { kind: "assignments-message", streamId, message }];
}

/**
 * Builds messages for agents that predate the Assignments RPC. Each message lists all of the node's tasks and no
 * dependencies, since such agents support neither secrets nor configs.
 */
class TaskList {
  readonly #nodeId: string;
  /** The tasks as last sent to the agent. */
  readonly #sent = new Map<string, Task>();
  readonly #noted = new Set<string>();

  constructor(nodeId: string) {
    this.#nodeId = nodeId;
  }

  /** The number of tasks that have changed since the last message. */
  get notedCount(): number {
    return this.#noted.size;
  }

  /** Records a change to one of this node's tasks. */
  note(task: Task): void {
    if (!isAssigned(task)) return;
    const sent = this.#sent.get(task.id);
    if (sent === undefined || isWorthSending(sent, task)) this.#noted.add(task.id);
  }

  noteRemoved(taskId: string): void {
    if (this.#sent.has(taskId)) this.#noted.add(taskId);
  }

  toMessage(view: ReadView): TasksMessage {
    const tasks = view.find("task", { by: "node", nodeId: this.#nodeId }).filter(isAssigned);
    this.#noted.clear();
    this.#sent.clear();
    for (const task of tasks) this.#sent.set(task.id, task);
    return { tasks };
  }
}
