// Runs a Dispatcher while this manager is the leader, creating a new one for each leadership term. Agent requests are
// rejected at other times. The host owns the streams and performs the returned effects.
import type { Peer } from "@swarmkit/proto/types";
import type { Load } from "../lib/load.ts";
import type { Outcome } from "../lib/outcome.ts";
import type { Millis } from "../lib/time.ts";
import type { Batch, Commit, ReadView } from "../store/types.ts";
import { Dispatcher, type DispatcherOptions } from "./dispatcher.ts";
import {
  closeWith,
  type DispatcherEffects,
  type OpenAssignmentsInput,
  type OpenSessionInput,
  type SecretAnswer,
  type SessionCall,
  type StreamId,
  type TaskStatusInput,
  type VolumeStatusInput,
} from "./effects.ts";
import { dispatcherStopped } from "./refusals.ts";

/** The subset of the manager's store that the dispatcher needs. */
export interface DispatcherStore {
  /** Returns the committed state. */
  view(): ReadView;
  /** Runs a batch of leader writes. Returns false without running it if this manager is not the leader. */
  batch(run: (batch: Batch) => void): boolean;
  /** Calls `done` once a quorum has confirmed this manager's leadership, or with an error if it cannot. */
  readFresh(done: (fresh: Outcome<ReadView>) => void): void;
}

export interface LeaderDispatcherOptions extends DispatcherOptions {
  readonly store: DispatcherStore;
  readonly now: () => Millis;
}

const nothing: DispatcherEffects = [];

export class LeaderDispatcher {
  readonly #options: LeaderDispatcherOptions;
  #dispatcher: Dispatcher | undefined;
  /** Whether the store accepted the last batch. */
  #isLeading = false;
  #lastStreamId: StreamId = 0;
  /** Streams that are waiting for a quorum to confirm leadership. */
  readonly #waiting = new Set<StreamId>();

  constructor(options: LeaderDispatcherOptions) {
    this.#options = options;
  }

  get loads(): readonly Load[] {
    return this.#dispatcher?.loads ?? [];
  }

  /** Also returns undefined between the loss of leadership and the call to `stop`, when a tick could do nothing. */
  nextDeadline(): Millis | undefined {
    return this.#isLeading ? this.#dispatcher?.nextDeadline() : undefined;
  }

  /** Called when this manager becomes the leader. Call `setManagers` next. */
  start(): void {
    const dispatcher = new Dispatcher(this.#options);
    this.#dispatcher = dispatcher;
    this.#batch((_, batch) => dispatcher.start(batch, this.#now()));
  }

  /** Disconnects all agents, so that they look for the next leader. */
  stop(): DispatcherEffects {
    const dispatcher = this.#dispatcher;
    this.#dispatcher = undefined;
    return dispatcher?.stop() ?? nothing;
  }

  setManagers(managers: readonly Peer[]): DispatcherEffects {
    return this.#dispatcher?.setManagers(managers) ?? nothing;
  }

  setUnreachable(nodeIds: readonly string[]): DispatcherEffects {
    return this.#dispatcher?.setUnreachable(nodeIds, this.#now()) ?? nothing;
  }

  handle(commit: Commit): DispatcherEffects {
    return this.#dispatcher?.handle(commit, this.#view(), this.#now()) ?? nothing;
  }

  tick(): DispatcherEffects {
    const tick = (dispatcher: Dispatcher, batch: Batch): DispatcherEffects =>
      dispatcher.tick(this.#view(), batch, this.#now());
    return this.#batch(tick) ?? nothing;
  }

  /** Allocates the ID for a new stream. */
  nextStreamId(): StreamId {
    this.#lastStreamId += 1;
    return this.#lastStreamId;
  }

  openSession(input: OpenSessionInput): DispatcherEffects {
    const open = (dispatcher: Dispatcher, batch: Batch): DispatcherEffects =>
      dispatcher.openSession(input, this.#view(), batch, this.#now());
    return this.#batch(open) ?? [closeWith(input.streamId, dispatcherStopped)];
  }

  /**
   * Calls `done` only after a quorum has confirmed leadership. The first message is the node's complete set, so one
   * sent by a deposed leader would make the agent remove newer tasks.
   */
  openAssignments(input: OpenAssignmentsInput, done: (effects: DispatcherEffects) => void): void {
    const { streamId } = input;
    this.#waiting.add(streamId);
    this.#options.store.readFresh((fresh) => {
      // The agent may have disconnected in the meantime.
      if (!this.#waiting.delete(streamId)) return;
      const refusal = fresh.ok ? dispatcherStopped : fresh;
      const dispatcher = fresh.ok ? this.#dispatcher : undefined;
      const effects = dispatcher?.openAssignments(input, this.#view(), this.#now());
      done(effects ?? [closeWith(streamId, refusal)]);
    });
  }

  /** Handles a stream closed by the agent or the network. */
  closeStream(streamId: StreamId): void {
    this.#waiting.delete(streamId);
    this.#dispatcher?.closeStream(streamId, this.#now());
  }

  answerSecret(answer: SecretAnswer): DispatcherEffects {
    return this.#dispatcher?.answerSecret(answer, this.#view(), this.#now()) ?? nothing;
  }

  heartbeat(call: SessionCall): Outcome<{ readonly periodMs: Millis }> {
    return this.#dispatcher?.heartbeat(call, this.#now()) ?? dispatcherStopped;
  }

  updateTaskStatus(call: TaskStatusInput): Outcome<void> {
    const update = (dispatcher: Dispatcher, batch: Batch): Outcome<void> =>
      dispatcher.updateTaskStatus(call, batch, this.#now());
    return this.#batch(update) ?? dispatcherStopped;
  }

  updateVolumeStatus(call: VolumeStatusInput): Outcome<void> {
    const update = (dispatcher: Dispatcher, batch: Batch): Outcome<void> =>
      dispatcher.updateVolumeStatus(call, batch);
    return this.#batch(update) ?? dispatcherStopped;
  }

  /** Returns undefined if this manager is not the leader. */
  #batch<T>(run: (dispatcher: Dispatcher, batch: Batch) => T): T | undefined {
    const dispatcher = this.#dispatcher;
    if (dispatcher === undefined) return undefined;
    let result: T | undefined;
    this.#isLeading = this.#options.store.batch((batch) => {
      result = run(dispatcher, batch);
    });
    return result;
  }

  #view(): ReadView {
    return this.#options.store.view();
  }

  #now(): Millis {
    return this.#options.now();
  }
}
