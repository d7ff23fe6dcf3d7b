// Task logs, independent of the protocol. Owns the streams of subscribers and nodes, and performs the core's effects.
import type {
  PublishLogsMessage,
  SubscribeLogsMessage,
  SubscribeLogsRequest,
  SubscriptionMessage,
} from "@swarmkit/proto/types";
import type { IdSource } from "../../../core/lib/ids.ts";
import type { Load } from "../../../core/lib/load.ts";
import type { LogBrokerEffects, LogStreamId } from "../../../core/log-broker/effects.ts";
import { LogBroker } from "../../../core/log-broker/log-broker.ts";
import { brokerStopped } from "../../../core/log-broker/refusals.ts";
import type { Commit } from "../../../core/store/types.ts";
import type { Clock } from "../../base/clock.ts";
import { DeadlineTimer } from "../../base/deadline-timer.ts";
import { Interruption } from "../../base/interruption.ts";
import { RefusalError, unwrap } from "../../base/refusal-error.ts";
import type { StoreClient } from "../store/store-client.ts";
import { LogSubscriber } from "./log-subscriber.ts";

export interface LogApiOptions {
  readonly store: StoreClient;
  readonly clock: Clock;
  readonly ids: IdSource;
}

/** A node's stream of subscriptions. */
interface Listener {
  send(message: SubscriptionMessage): void;
  fail(error: RefusalError): void;
}

export class LogApi {
  readonly #options: LogApiOptions;
  readonly #subscribers = new Map<LogStreamId, LogSubscriber>();
  readonly #listeners = new Map<LogStreamId, Listener>();
  /** Functions that end each node's log stream. */
  readonly #publications = new Map<LogStreamId, () => void>();
  readonly #timer: DeadlineTimer;
  #broker: LogBroker | undefined;
  #lastStreamId: LogStreamId = 0;

  constructor(options: LogApiOptions) {
    this.#options = options;
    this.#timer = new DeadlineTimer(options.clock, {
      nextDeadline: () => this.#broker?.nextDeadline(),
      tick: () => this.#perform(this.#broker?.tick(this.#now())),
    });
  }

  get loads(): readonly Load[] {
    return this.#broker === undefined ? [] : [this.#broker.load];
  }

  /** Called when this manager becomes the leader. */
  start(): void {
    this.#broker = new LogBroker({ ids: this.#options.ids });
  }

  handle(commit: Commit): void {
    this.#perform(this.#broker?.handle(commit, this.#options.store.view(), this.#now()));
  }

  /** Ends all streams, so that subscribers retry and agents find the next leader. */
  stop(): void {
    this.#timer.cancel();
    this.#broker = undefined;
    const error = new RefusalError(brokerStopped.code, brokerStopped.message);
    for (const stream of [...this.#subscribers.values(), ...this.#listeners.values()]) {
      stream.fail(error);
    }
    for (const end of [...this.#publications.values()]) end();
  }

  /**
   * Yields the requested logs until they are complete or the signal is aborted. Throws a `RefusalError` if the request
   * is rejected, if this manager is not the leader, or at the end if some logs are missing.
   */
  async *subscribe(
    request: SubscribeLogsRequest,
    signal: AbortSignal,
  ): AsyncGenerator<SubscribeLogsMessage, void, undefined> {
    const broker = this.#leading();
    const streamId = this.#nextStreamId();
    const subscriber = new LogSubscriber();
    this.#subscribers.set(streamId, subscriber);
    try {
      const { store } = this.#options;
      const input = { streamId, request };
      this.#perform(unwrap(broker.openSubscriber(input, store.view(), this.#now())));
      yield* subscriber.read(signal);
    } finally {
      subscriber.close();
      this.#subscribers.delete(streamId);
      this.#perform(this.#broker?.closeSubscriber(streamId));
    }
  }

  /** Streams subscriptions to a node until the signal is aborted. Rejects if the node must try another manager. */
  async listen(
    nodeId: string,
    signal: AbortSignal,
    send: (message: SubscriptionMessage) => void,
  ): Promise<void> {
    const broker = this.#leading();
    const listener = { streamId: this.#nextStreamId(), nodeId };
    const { promise, resolve, reject } = Promise.withResolvers<void>();
    this.#listeners.set(listener.streamId, { send, fail: reject });
    if (signal.aborted) resolve();
    signal.addEventListener("abort", () => resolve(), { once: true });
    try {
      this.#perform(broker.openListener(listener, this.#now()));
      await promise;
    } finally {
      this.#listeners.delete(listener.streamId);
      this.#perform(this.#broker?.closeListener(listener, this.#now()));
    }
  }

  /**
   * Forwards a node's logs with backpressure: the next message is read only after the subscriber has consumed the
   * previous one.
   */
  async publish(nodeId: string, messages: AsyncIterable<PublishLogsMessage>): Promise<void> {
    const streamId = this.#nextStreamId();
    const stream = messages[Symbol.asyncIterator]();
    const ending = new Interruption();
    this.#publications.set(streamId, () => ending.interrupt());
    let isWhole = false;
    try {
      while (!isWhole) {
        const next = await ending.until(stream.next());
        if (next === "interrupted") return;
        if (!next.done) await this.#deliver(streamId, nodeId, next.value);
        isWhole = next.done === true || next.value.close;
      }
    } finally {
      this.#publications.delete(streamId);
      this.#perform(this.#broker?.closePublication({ streamId, isWhole }, this.#now()));
    }
  }

  async #deliver(
    streamId: LogStreamId,
    nodeId: string,
    message: PublishLogsMessage,
  ): Promise<void> {
    const view = this.#options.store.view();
    const delivery = unwrap(this.#leading().publish({ streamId, nodeId, message }, view));
    await this.#subscribers.get(delivery.subscriberId)?.deliver(delivery.messages);
    this.#broker?.delivered(streamId, this.#now());
    this.#timer.arm();
  }

  #perform(effects: LogBrokerEffects | undefined): void {
    for (const effect of effects ?? []) {
      const { streamId } = effect;
      switch (effect.kind) {
        case "subscription":
          this.#listeners.get(streamId)?.send(effect.message);
          break;
        case "close-listener":
          this.#listeners.get(streamId)?.fail(new RefusalError(effect.code, effect.message));
          break;
        case "end-publication":
          this.#publications.get(streamId)?.();
          break;
        case "end-subscriber":
          this.#subscribers.get(streamId)?.end(effect.warning);
          break;
      }
    }
    this.#timer.arm();
  }

  #leading(): LogBroker {
    return this.#broker ?? unwrap(brokerStopped);
  }

  #nextStreamId(): LogStreamId {
    this.#lastStreamId += 1;
    return this.#lastStreamId;
  }

  #now(): number {
    return this.#options.clock.now();
  }
}
