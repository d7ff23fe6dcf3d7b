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

/** The assignments streams, one per node at most, and when each is to speak. */
export class AssignmentStreams {
  readonly #byNode = new Map<string, AssignmentStream>();
  /** Nodes for which changes wait, with the time when they go. */
  readonly #flushes = new DeadlineQueue();
  /** When the manager has caught up with the messages so far. */
  #caughtUpAt: Millis = Number.NEGATIVE_INFINITY;
  readonly #rush = new Rush();

  /** Begins a stream with all that the node has. The node has no other stream now. */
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

  /** Ends the node's stream, and tells which it was. */
  close(nodeId: string): StreamId | undefined {
    const stream = this.#byNode.get(nodeId);
    this.#byNode.delete(nodeId);
    this.#flushes.delete(nodeId);
    return stream?.id;
  }

  idOf(nodeId: string): StreamId | undefined {
    return this.#byNode.get(nodeId)?.id;
  }

  /** To be told of each commit before its events are noted. */
  observe(commit: Commit, view: ReadView, now: Millis): void {
    this.#rush.observe(commit, now);
    for (const { object, table } of commit.events) {
      if (table !== "task" || object.spec.attachment === undefined) continue;
      const node = view.get("node", object.nodeId);
      if (node === undefined || !carriesByGossip(node)) continue;
      this.#byNode.get(object.nodeId)?.pacer.hold(now + engineSettleMs);
    }
  }

  /** Notes what an event means for the nodes; it goes with the next `flush` at the right time. */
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
        // Agents that know lists of tasks only know nothing of volumes.
        if (told instanceof AssignmentSet) told.noteVolume(event.object.id);
        this.#plan(nodeId);
      }
    }
  }

  /** Sets the time for what is noted for a node. */
  #plan(nodeId: string): void {
    const stream = this.#byNode.get(nodeId);
    if (stream === undefined || stream.told.notedCount === 0) return;
    const isFull = stream.told.notedCount >= assignmentChangesMax;
    this.#flushes.set(nodeId, isFull ? Number.NEGATIVE_INFINITY : stream.pacer.freeAt);
  }

  /** A driver has answered: the task may go now. */
  answerSecret(nodeId: string, { taskId, secretId, value }: SecretAnswer, view: ReadView): void {
    const stream = this.#byNode.get(nodeId);
    if (stream === undefined || stream.told instanceof TaskList) return;
    stream.told.drivers.answer(taskId, secretId, value);
    const task = view.get("task", taskId);
    if (task !== undefined) stream.told.note(task);
    this.#flushes.set(nodeId, stream.pacer.freeAt);
  }

  /** As `flush`, when a deadline has come; `latest` has what is written and not committed, too. */
  tick(view: ReadView, latest: ReadView, now: Millis): readonly DispatcherEffect[] {
    this.#rush.tick(latest.count("task") > view.count("task"), now);
    return this.flush(view, now);
  }

  /** Messages whose time has come, in a deterministic order. */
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
    // Half of the lead is given back first: a few messages at a time would cost a look at the clock for each.
    const roomAt = this.#caughtUpAt - assignmentLeadMsMax / 2;
    return next === undefined ? undefined : Math.max(next, this.#rush.mayEndAt, roomAt);
  }
}

/** The stream's next message, if there is anything to say. */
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
