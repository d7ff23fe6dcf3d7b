import { carriesByGossip } from "@swarmkit/spec/swarmd-version";
import { DeadlineQueue } from "../lib/deadline-queue.ts";
import type { Millis } from "../lib/time.ts";
import type { Commit, ReadView, StoreEvent } from "../store/types.ts";
import { AssignmentSet } from "./assignment-set.ts";
import type { DispatcherEffect, OpenAssignmentsInput, SecretAnswer, StreamId } from "./effects.ts";
import {
  assignmentChangesMax,
  assignmentLeadMsMax,
  assignmentMessageMs,
  engineSettleMs,
} from "./limits.ts";
import { Pacer } from "./pacer.ts";
import { Rush } from "./rush.ts";
import { TaskList } from "./task-list.ts";

interface AssignmentStream {
  readonly id: StreamId;
  readonly told: AssignmentSet | TaskList;
  readonly pacer: Pacer;
}

/** Manages the assignments streams, at most one per node, and schedules their messages. */
export class AssignmentStreams {
  readonly #byNode = new Map<string, AssignmentStream>();
  /** The nodes that have pending changes, and when to send them. */
  readonly #flushes = new DeadlineQueue();
  /** When the manager is estimated to finish processing the messages sent so far. */
  #caughtUpAt: Millis = Number.NEGATIVE_INFINITY;
  readonly #rush = new Rush();

  /** Opens a stream and sends the node's complete set. The node must not have another stream open. */
  open(
    { nodeId, streamId: id, form }: OpenAssignmentsInput,
    view: ReadView,
    now: Millis,
  ): readonly DispatcherEffect[] {
    const told = form === "tasks" ? new TaskList(nodeId) : new AssignmentSet(nodeId);
    const stream = { id, told, pacer: new Pacer() };
    this.#byNode.set(nodeId, stream);
    this.#flushes.delete(nodeId);
    return speak(stream, view, now);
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
    this.#rush.observe(commit, now);
    for (const { object, table } of commit.events) {
      if (table !== "task" || object.spec.attachment === undefined) continue;
      const node = view.get("node", object.nodeId);
      if (node === undefined || !carriesByGossip(node)) continue;
      this.#byNode.get(object.nodeId)?.pacer.hold(now + engineSettleMs);
    }
  }

  /** Records an event for the affected nodes. A later `flush` sends it when it is due. */
  note(event: StoreEvent): void {
    if (event.table === "task") {
      const { id, nodeId } = event.object;
      const told = this.#byNode.get(nodeId)?.told;
      if (event.kind === "remove") told?.noteRemoved(id);
      else told?.note(event.object);
      this.#plan(nodeId);
    } else if (event.table === "volume") {
      const before = event.kind === "update" ? event.old.publishStatus : [];
      for (const { nodeId } of [...before, ...event.object.publishStatus]) {
        const told = this.#byNode.get(nodeId)?.told;
        // Agents that use the legacy Tasks RPC do not support volumes.
        if (told instanceof AssignmentSet) told.noteVolume(event.object.id);
        this.#plan(nodeId);
      }
    }
  }

  /** Schedules a flush of the node's pending changes. */
  #plan(nodeId: string): void {
    const stream = this.#byNode.get(nodeId);
    if (stream === undefined || stream.told.notedCount === 0) return;
    const isFull = stream.told.notedCount >= assignmentChangesMax;
    this.#flushes.set(nodeId, isFull ? Number.NEGATIVE_INFINITY : stream.pacer.freeAt);
  }

  /** Records a secret driver's response, which may unblock the task. */
  answerSecret(nodeId: string, { taskId, secretId, value }: SecretAnswer, view: ReadView): void {
    const stream = this.#byNode.get(nodeId);
    if (stream === undefined || stream.told instanceof TaskList) return;
    stream.told.drivers.answer(taskId, secretId, value);
    const task = view.get("task", taskId);
    if (task !== undefined) stream.told.note(task);
    this.#flushes.set(nodeId, stream.pacer.freeAt);
  }

  /** Like `flush`, but called when a deadline is reached. `latest` also includes uncommitted writes. */
  tick(view: ReadView, latest: ReadView, now: Millis): readonly DispatcherEffect[] {
    this.#rush.tick(latest.count("task") > view.count("task"), now);
    return this.flush(view, now);
  }

  /** Returns the messages that are due, in a deterministic order. */
  flush(view: ReadView, now: Millis): readonly DispatcherEffect[] {
    if (now < this.#rush.endsAt) return [];
    const leadMs = Math.max(this.#caughtUpAt - now, 0);
    const countMax = Math.floor((assignmentLeadMsMax - leadMs) / assignmentMessageMs);
    return this.#flushes.takeDue(now, countMax).flatMap((nodeId): readonly DispatcherEffect[] => {
      const stream = this.#byNode.get(nodeId);
      if (stream === undefined) return [];
      this.#caughtUpAt = Math.max(this.#caughtUpAt, now) + assignmentMessageMs;
      return speak(stream, view, now);
    });
  }

  nextDeadline(): Millis | undefined {
    const next = this.#flushes.next();
    // Wait until half the send budget has recovered, to avoid waking up for every few messages.
    const roomAt = this.#caughtUpAt - assignmentLeadMsMax / 2;
    return next === undefined ? undefined : Math.max(next, this.#rush.mayEndAt, roomAt);
  }
}

/** Returns the effects that send the stream's next message, if there is one. */
function speak(
  { id: streamId, told, pacer }: AssignmentStream,
  view: ReadView,
  now: Millis,
): readonly DispatcherEffect[] {
  if (told instanceof TaskList) {
    const message = told.toMessage(view);
    pacer.spend(message.tasks.length, now);
    return [{ kind: "tasks-message", streamId, message }];
  }
  const message = told.toMessage(view);
  const requests = told.drivers.takeRequests();
  const asked = requests.map((request) => ({ kind: "ask-driver", streamId, request }) as const);
  if (message === undefined) return asked;
  pacer.spend(message.changes.length, now);
  return [...asked, { kind: "assignments-message", streamId, message }];
}
