// The dispatcher of one manager: there while it leads, and made anew for each time. What agents ask in between is
// refused. Its host owns the streams, and does what the returned effects say.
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

/** The manager's store. */
export interface DispatcherStore {
  /** The committed state. */
  view(): ReadView;
  /** Runs updates of the leader; false, and nothing is run, when this manager does not lead. */
  batch(run: (batch: Batch) => void): boolean;
  /** Answers once a quorum has confirmed the lead, or with the reason why none does. */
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
  /** Whether the store took the last updates. */
  #isLeading = false;
  #lastStreamId: StreamId = 0;
  /** Streams that wait for a quorum. */
  readonly #waiting = new Set<StreamId>();

  constructor(options: LeaderDispatcherOptions) {
    this.#options = options;
  }

  get loads(): readonly Load[] {
    return this.#dispatcher?.loads ?? [];
  }

  /** Undefined also when the lead is lost, and `stop` is about to tell: a tick could do nothing then. */
  nextDeadline(): Millis | undefined {
    return this.#isLeading ? this.#dispatcher?.nextDeadline() : undefined;
  }

  /** This manager leads from now on; which managers there are is told next. */
  start(): void {
    const dispatcher = new Dispatcher(this.#options);
    this.#dispatcher = dispatcher;
    this.#batch((_, batch) => dispatcher.start(batch, this.#now()));
  }

  /** Sends the agents away, to find the next leader. */
  stop(): DispatcherEffects {
    const dispatcher = this.#dispatcher;
    this.#dispatcher = undefined;
    return dispatcher?.stop() ?? nothing;
  }

  setManagers(managers: readonly Peer[]): DispatcherEffects {
    return this.#dispatcher?.setManagers(managers) ?? nothing;
  }

  setUnreached(nodeIds: readonly string[]): DispatcherEffects {
    return this.#dispatcher?.setUnreached(nodeIds, this.#now()) ?? nothing;
  }

  handle(commit: Commit): DispatcherEffects {
    return this.#dispatcher?.handle(commit, this.#view(), this.#now()) ?? nothing;
  }

  tick(): DispatcherEffects {
    const tick = (dispatcher: Dispatcher, batch: Batch): DispatcherEffects =>
      dispatcher.tick(this.#view(), batch, this.#now());
    return this.#batch(tick) ?? nothing;
  }

  /** A number for a stream that is about to be opened. */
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
   * The first message is the whole of what shall run: from a manager that does not know yet that it leads no more,
   * it would have newer tasks removed. So `done` is called once a quorum has confirmed the lead.
   */
  openAssignments(input: OpenAssignmentsInput, done: (effects: DispatcherEffects) => void): void {
    const { streamId } = input;
    this.#waiting.add(streamId);
    this.#options.store.readFresh((fresh) => {
      // The agent may have gone meanwhile.
      if (!this.#waiting.delete(streamId)) return;
      const refusal = fresh.ok ? dispatcherStopped : fresh;
      const dispatcher = fresh.ok ? this.#dispatcher : undefined;
      const effects = dispatcher?.openAssignments(input, this.#view(), this.#now());
      done(effects ?? [closeWith(streamId, refusal)]);
    });
  }

  /** The agent, or the network, has ended it. */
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

  /** Undefined when this manager does not lead. */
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
