// Runs a log broker on a store that commits immediately, and records its effects.

import { getCodec } from "@swarmkit/proto";
import type {
  DeepPartial,
  LogMessage,
  LogSelector,
  SubscriptionMessage,
} from "@swarmkit/proto/types";
import { createIdSource } from "../core/lib/ids.ts";
import type { Outcome } from "../core/lib/outcome.ts";
import { createPrng } from "../core/lib/prng.ts";
import type { Delivery, LogBrokerEffects } from "../core/log-broker/effects.ts";
import { LogBroker } from "../core/log-broker/log-broker.ts";
import { ComponentHarness } from "./component-harness.ts";

export class LogWorld {
  readonly broker: LogBroker = new LogBroker({ ids: createIdSource(createPrng(7)) });
  readonly harness: ComponentHarness;
  /** The messages sent to each node. */
  readonly told: Map<string, SubscriptionMessage[]> = new Map();
  /** The subscriber streams that were closed, each with its warning, if any. */
  readonly ended: Map<number, string | undefined> = new Map();
  /** The node streams that were closed. */
  readonly closed: Set<number> = new Set();
  readonly #toldOn = new Map<number, SubscriptionMessage[]>();
  readonly #nodeOfListener = new Map<number, string>();
  #nextStreamId = 1;

  constructor() {
    this.harness = new ComponentHarness([
      {
        start: () => undefined,
        handle: (commit, _, now) =>
          this.#perform(this.broker.handle(commit, this.harness.view, now)),
        tick: (_, now) => this.#perform(this.broker.tick(now)),
        nextDeadline: () => this.broker.nextDeadline(),
      },
    ]);
    this.harness.start();
  }

  /** Subscribes to logs and returns the stream ID. */
  subscribe(selector: DeepPartial<LogSelector>, options: object = {}): number {
    const streamId = this.#nextStreamId++;
    const request = getCodec("SubscribeLogsRequest").create({ selector, options });
    const { view, now } = this.harness;
    const outcome = this.broker.openSubscriber({ streamId, request }, view, now);
    if (!outcome.ok) throw new Error(outcome.message);
    this.#perform(outcome.value);
    return streamId;
  }

  unsubscribe(streamId: number): void {
    this.#perform(this.broker.closeSubscriber(streamId));
  }

  /** Starts listening for subscriptions as a node, and returns the stream ID. */
  listen(nodeId: string): number {
    const streamId = this.#nextStreamId++;
    this.#nodeOfListener.set(streamId, nodeId);
    this.#perform(this.broker.openListener({ streamId, nodeId }, this.harness.now));
    return streamId;
  }

  hangUp(streamId: number): void {
    const nodeId = this.#nodeOfListener.get(streamId) ?? "";
    this.#perform(this.broker.closeListener({ streamId, nodeId }, this.harness.now));
  }

  /** Returns the messages sent to a node on one stream. */
  toldOn(streamId: number): readonly SubscriptionMessage[] {
    return this.#toldOn.get(streamId) ?? [];
  }

  /** Returns the subscriptions that a node considers open, oldest first. */
  wanted(nodeId: string): readonly SubscriptionMessage[] {
    const messages = this.told.get(nodeId) ?? [];
    const closed = new Set(messages.filter(({ close }) => close).map(({ id }) => id));
    return messages.filter(({ id }) => !closed.has(id));
  }

  /** Publishes a task's log lines from a node. Opens a new stream unless `streamId` is given. */
  publish(
    nodeId: string,
    taskId: string,
    lines: readonly (string | DeepPartial<LogMessage>)[],
    options: { readonly streamId?: number; readonly subscriptionId?: string } = {},
  ): { readonly streamId: number; readonly outcome: Outcome<Delivery> } {
    const { streamId = this.#nextStreamId++ } = options;
    const { subscriptionId = this.wanted(nodeId).at(-1)?.id ?? "" } = options;
    const messages = lines.map((line) => {
      const message = typeof line === "string" ? { data: new TextEncoder().encode(line) } : line;
      return { context: { nodeId, taskId }, stream: "LOG_STREAM_STDOUT" as const, ...message };
    });
    const message = getCodec("PublishLogsMessage").create({ subscriptionId, messages });
    const outcome = this.broker.publish({ streamId, nodeId, message }, this.harness.view);
    return { streamId, outcome };
  }

  delivered(streamId: number): void {
    this.broker.delivered(streamId, this.harness.now);
  }

  /** Closes a node's publish stream. */
  endOutput(streamId: number, { isWhole = true }: { readonly isWhole?: boolean } = {}): void {
    this.#perform(this.broker.closePublication({ streamId, isWhole }, this.harness.now));
  }

  #perform(effects: LogBrokerEffects): void {
    for (const effect of effects) {
      const { streamId } = effect;
      if (effect.kind === "subscription") {
        const nodeId = this.#nodeOfListener.get(streamId) ?? "";
        this.told.set(nodeId, [...(this.told.get(nodeId) ?? []), effect.message]);
        this.#toldOn.set(streamId, [...this.toldOn(streamId), effect.message]);
      } else if (effect.kind === "end-subscriber") {
        this.ended.set(streamId, effect.warning);
      } else {
        this.closed.add(streamId);
      }
    }
  }
}

/** Returns the text of each delivered message, in order. */
export function textsOf(outcome: Outcome<Delivery>): readonly string[] {
  if (!outcome.ok) throw new Error(outcome.message);
  return outcome.value.messages.map(({ data }) => new TextDecoder().decode(data));
}
