// The leader's side of requests proxied to the engines of nodes. Owns the streams of both ends and performs the core's
// effects.

import type { EngineAnswer, EngineRequest, ExchangeNotice } from "@swarmkit/proto/types";
import type { ExchangeEffects, ListenerId } from "../../../core/engine-exchange/effects.ts";
import { ExchangeBroker } from "../../../core/engine-exchange/exchange-broker.ts";
import { isForwardPath } from "../../../core/engine-exchange/forward-request.ts";
import { exchangeUnknown, leaderLost, notLeading } from "../../../core/engine-exchange/refusals.ts";
import type { IdSource } from "../../../core/lib/ids.ts";
import type { Load } from "../../../core/lib/load.ts";
import type { Refusal } from "../../../core/lib/outcome.ts";
import { logSearchPath } from "../../../core/log-search/sources.ts";
import type { Commit } from "../../../core/store/types.ts";
import { usagePathPrefix } from "../../../core/usage/usage.ts";
import type { Clock } from "../../base/clock.ts";
import { DeadlineTimer } from "../../base/deadline-timer.ts";
import { RefusalError, unwrap } from "../../base/refusal-error.ts";
import type { StoreClient } from "../store/store-client.ts";
import { Junction, type Pace, takeFirst } from "./junction.ts";

export interface ExchangeApiOptions {
  readonly store: Pick<StoreClient, "view">;
  readonly clock: Clock;
  readonly ids: IdSource;
}

/** A node's notification stream. */
interface Listener {
  send(notice: ExchangeNotice): void;
  fail(refusal: Refusal): void;
}

export class ExchangeApi {
  readonly #options: ExchangeApiOptions;
  readonly #junctions = new Map<string, Junction>();
  readonly #listeners = new Map<ListenerId, Listener>();
  readonly #timer: DeadlineTimer;
  #broker: ExchangeBroker | undefined;
  #lastListenerId: ListenerId = 0;

  constructor(options: ExchangeApiOptions) {
    this.#options = options;
    this.#timer = new DeadlineTimer(options.clock, {
      nextDeadline: () => this.#broker?.nextDeadline(),
      tick: () => this.#perform(this.#broker?.tick(this.#now(), options.store.view())),
    });
  }

  get loads(): readonly Load[] {
    return this.#broker === undefined ? [] : [this.#broker.load, this.#broker.forwardLoad];
  }

  /** Called when this manager becomes the leader. */
  start(): void {
    this.#broker = new ExchangeBroker({ ids: this.#options.ids });
  }

  handle(commit: Commit): void {
    this.#perform(this.#broker?.handle(commit));
  }

  /** Ends all streams, so that agents find the next leader. */
  stop(): void {
    this.#timer.cancel();
    this.#broker = undefined;
    for (const junction of this.#junctions.values()) junction.end(leaderLost);
    for (const listener of [...this.#listeners.values()]) listener.fail(notLeading);
  }

  /**
   * Proxies a request: takes its headers, body and end marker, and yields the response headers and body. Throws a
   * `RefusalError` if the response is missing or incomplete.
   */
  async *request(
    requests: AsyncIterable<EngineRequest>,
    signal: AbortSignal,
  ): AsyncGenerator<EngineAnswer, void, undefined> {
    // Check before reading anything, because the request may have to go to another manager.
    this.#leading();
    const rest = requests[Symbol.asyncIterator]();
    const first = await takeFirst(rest);
    const { nodeId, path } = first.head;
    const other = isForwardPath(path) ? "forward" : "engine";
    const target = path.startsWith(usagePathPrefix) || path === logSearchPath ? "swarmd" : other;
    const broker = this.#leading();
    const { id, nodeLost } = unwrap(broker.open(nodeId, this.#options.store.view(), target));
    const junction = new Junction({ first, requests: rest, nodeLost });
    this.#junctions.set(id, junction);
    const leave = (): void => junction.end();
    signal.addEventListener("abort", leave, { once: true });
    let isWhole = false;
    try {
      if (signal.aborted) return;
      this.#perform(broker.begin(id, this.#now()));
      yield* junction.answers();
      isWhole = !signal.aborted;
    } finally {
      signal.removeEventListener("abort", leave);
      junction.end();
      this.#junctions.delete(id);
      this.#perform(broker.close(id, { isWhole }));
    }
  }

  /**
   * Notifies a node of its pending requests until the signal is aborted. Rejects if the node must try another manager.
   */
  async listen(
    nodeId: string,
    signal: AbortSignal,
    send: (notice: ExchangeNotice) => void,
  ): Promise<void> {
    const broker = this.#leading();
    this.#lastListenerId += 1;
    const listener = { listenerId: this.#lastListenerId, nodeId };
    const { promise, resolve, reject } = Promise.withResolvers<void>();
    const fail = ({ code, message }: Refusal): void => reject(new RefusalError(code, message));
    this.#listeners.set(listener.listenerId, { send, fail });
    if (signal.aborted) resolve();
    signal.addEventListener("abort", () => resolve(), { once: true });
    try {
      this.#perform(broker.openListener(listener, this.#now()));
      await promise;
    } finally {
      this.#listeners.delete(listener.listenerId);
      this.#broker?.closeListener(listener);
    }
  }

  /** Serves the node's end of a proxied request. Resolves when the request finishes. */
  async answer(
    nodeId: string,
    answers: AsyncIterable<EngineAnswer>,
    pace: Pace,
    send: (request: EngineRequest) => void,
  ): Promise<void> {
    const rest = answers[Symbol.asyncIterator]();
    const first = await rest.next();
    const exchangeId = first.done ? "" : (first.value.exchangeId ?? "");
    unwrap(this.#leading().join(exchangeId, nodeId));
    this.#timer.arm();
    const junction = this.#junctions.get(exchangeId);
    if (junction === undefined) return unwrap(exchangeUnknown);
    await junction.carry(rest, pace, send);
  }

  #perform(effects: ExchangeEffects | undefined): void {
    for (const effect of effects ?? []) {
      switch (effect.kind) {
        case "notify": {
          const { exchangeId, isOver } = effect;
          this.#listeners.get(effect.listenerId)?.send({ exchangeId, isOver });
          break;
        }
        case "close-listener":
          this.#listeners.get(effect.listenerId)?.fail(effect.refusal);
          break;
        case "end-exchange":
          this.#junctions.get(effect.exchangeId)?.end(effect.refusal);
          break;
      }
    }
    this.#timer.arm();
  }

  #leading(): ExchangeBroker {
    return this.#broker ?? unwrap(notLeading);
  }

  #now(): number {
    return this.#options.clock.now();
  }
}
