// The leader's side of exchanges, which are Docker API requests proxied to a node's engine. The broker admits requests,
// notifies the target node, and fails requests whose node disconnects. The shell relays the data.
//
// An exchange is `waiting` until the node has a notification stream, `notified` until the node opens a data stream for
// it, and then `open`. The first two states time out.
import { DeadlineQueue } from "../lib/deadline-queue.ts";
import type { IdSource } from "../lib/ids.ts";
import type { Load } from "../lib/load.ts";
import { type Outcome, type Refusal, succeed } from "../lib/outcome.ts";
import type { Millis } from "../lib/time.ts";
import { isNodeLoss } from "../store/node-loss.ts";
import type { Commit, ReadView } from "../store/types.ts";
import type { ExchangeEffect, ExchangeEffects, ListenerId } from "./effects.ts";
import { exchangesPerNodeMax, forwardsPerNodeMax } from "./engine-limits.ts";
import { connectMsMax, exchangesMax, forwardsMax, openMsMax } from "./limits.ts";
import {
  checkEngineAvailable,
  didNotOpen,
  doesNotListen,
  exchangeUnknown,
  listenerReplaced,
  nameOf,
  nodeLost,
  nodeUnknown,
  tooManyExchanges,
  tooManyForwards,
  tooManyOfNode,
  wentAway,
} from "./refusals.ts";

/** The stream on which a node is notified of exchanges. */
export interface Listener {
  readonly listenerId: ListenerId;
  /** Taken from the caller's certificate. */
  readonly nodeId: string;
}

export interface OpenedExchange {
  readonly id: string;
  /** The error to return if the node's stream is interrupted. */
  readonly nodeLost: Refusal;
}

interface Exchange {
  readonly nodeId: string;
  /** Used in error messages. */
  readonly nodeName: string;
  readonly isForward: boolean;
  state: "waiting" | "notified" | "open";
}

export class ExchangeBroker {
  readonly #ids: IdSource;
  readonly #exchanges = new Map<string, Exchange>();
  /** The notification stream of each listening node. */
  readonly #listeners = new Map<string, ListenerId>();
  /** The deadline for the node's next step, by exchange ID. */
  readonly #deadlines = new DeadlineQueue();
  #effects: ExchangeEffect[] = [];

  constructor({ ids }: { readonly ids: IdSource }) {
    this.#ids = ids;
  }

  get load(): Load {
    return { name: "engine-exchanges", used: this.#listBudget(false).length, max: exchangesMax };
  }

  get forwardLoad(): Load {
    return { name: "forwarded-connections", used: this.#listBudget(true).length, max: forwardsMax };
  }

  /** Admits a client's request for an exchange with a node's engine, its swarmd or a port of its tasks. */
  open(
    nodeId: string,
    view: ReadView,
    target: "engine" | "swarmd" | "forward" = "engine",
  ): Outcome<OpenedExchange> {
    const node = view.get("node", nodeId);
    if (node === undefined) return nodeUnknown(nodeId);
    const unavailable = target === "swarmd" ? undefined : checkEngineAvailable(node);
    if (unavailable !== undefined) return unavailable;
    const nodeName = nameOf(node);
    const isForward = target === "forward";
    const full = this.#checkBudget({ nodeId, nodeName, isForward });
    if (full !== undefined) return full;
    const id = this.#ids();
    this.#exchanges.set(id, { nodeId, nodeName, isForward, state: "waiting" });
    return succeed({ id, nodeLost: wentAway(nodeName) });
  }

  /** Starts the exchange once the client is ready to receive its effects. The exchange may fail immediately. */
  begin(exchangeId: string, now: Millis): ExchangeEffects {
    const exchange = this.#exchanges.get(exchangeId);
    if (exchange === undefined) return this.#take();
    this.#deadlines.set(exchangeId, now + connectMsMax);
    this.#notify(exchangeId, exchange, now);
    return this.#take();
  }

  /** Called when the node opens its stream for an exchange. */
  join(exchangeId: string, nodeId: string): Outcome<void> {
    const exchange = this.#exchanges.get(exchangeId);
    if (exchange?.nodeId !== nodeId || exchange.state !== "notified") return exchangeUnknown;
    exchange.state = "open";
    this.#deadlines.delete(exchangeId);
    return succeed(undefined);
  }

  /**
   * Called when the client is done with the exchange. The node is told to cancel it, unless the response was complete.
   */
  close(exchangeId: string, { isWhole }: { readonly isWhole: boolean }): ExchangeEffects {
    this.#forget(exchangeId, { isWhole });
    return this.#take();
  }

  /** Called when a node starts listening for exchanges. */
  openListener({ listenerId, nodeId }: Listener, now: Millis): ExchangeEffects {
    this.#disconnect(nodeId, listenerReplaced);
    this.#listeners.set(nodeId, listenerId);
    for (const [id, exchange] of this.#exchangesOf(nodeId)) this.#notify(id, exchange, now);
    return this.#take();
  }

  /** Called when a node stops listening, to reconnect or for good. Its open exchanges continue on their own streams. */
  closeListener({ listenerId, nodeId }: Listener): void {
    if (this.#listeners.get(nodeId) === listenerId) this.#forgetListener(nodeId);
  }

  /** Fails the exchanges of nodes that are marked DOWN or removed. */
  handle(commit: Commit): ExchangeEffects {
    for (const event of commit.events) {
      if (!isNodeLoss(event)) continue;
      const { id } = event.object;
      this.#disconnect(id, nodeLost);
      for (const [exchangeId, { nodeName }] of this.#exchangesOf(id)) {
        this.#end(exchangeId, wentAway(nodeName));
      }
    }
    return this.#take();
  }

  tick(now: Millis, view: ReadView): ExchangeEffects {
    for (const id of this.#deadlines.takeDue(now)) {
      const exchange = this.#exchanges.get(id);
      if (exchange === undefined) continue;
      const node = view.get("node", exchange.nodeId);
      if (node === undefined) this.#end(id, nodeUnknown(exchange.nodeId));
      else if (exchange.state === "waiting") this.#end(id, doesNotListen(node));
      else this.#end(id, didNotOpen(exchange.nodeName));
    }
    return this.#take();
  }

  nextDeadline(): Millis | undefined {
    return this.#deadlines.next();
  }

  #checkBudget({ isForward, nodeId, nodeName }: Omit<Exchange, "state">): Refusal | undefined {
    const all = this.#listBudget(isForward);
    const ofNode = all.filter((exchange) => exchange.nodeId === nodeId).length;
    if (isForward) {
      if (all.length >= forwardsMax) return tooManyForwards("the swarm", forwardsMax);
      return ofNode >= forwardsPerNodeMax
        ? tooManyForwards(nodeName, forwardsPerNodeMax)
        : undefined;
    }
    if (all.length >= exchangesMax) return tooManyExchanges;
    return ofNode >= exchangesPerNodeMax ? tooManyOfNode(nodeName) : undefined;
  }

  #listBudget(isForward: boolean): readonly Exchange[] {
    return [...this.#exchanges.values()].filter((exchange) => exchange.isForward === isForward);
  }

  #exchangesOf(nodeId: string): readonly (readonly [string, Exchange])[] {
    return [...this.#exchanges].filter(([, exchange]) => exchange.nodeId === nodeId);
  }

  /** Notifies the node of the exchange. Does nothing if the node is not listening. */
  #notify(exchangeId: string, exchange: Exchange, now: Millis): void {
    const listenerId = this.#listeners.get(exchange.nodeId);
    if (listenerId === undefined || exchange.state !== "waiting") return;
    exchange.state = "notified";
    this.#deadlines.set(exchangeId, now + openMsMax);
    this.#effects.push({ kind: "notify", listenerId, exchangeId, isOver: false });
  }

  #disconnect(nodeId: string, refusal: Refusal): void {
    const listenerId = this.#listeners.get(nodeId);
    if (listenerId === undefined) return;
    this.#effects.push({ kind: "close-listener", listenerId, refusal });
    this.#forgetListener(nodeId);
  }

  /** Unanswered notifications may have been lost, so they are repeated on the node's next stream. */
  #forgetListener(nodeId: string): void {
    this.#listeners.delete(nodeId);
    for (const [, exchange] of this.#exchangesOf(nodeId)) {
      if (exchange.state === "notified") exchange.state = "waiting";
    }
  }

  #forget(exchangeId: string, { isWhole }: { readonly isWhole: boolean }): void {
    const exchange = this.#exchanges.get(exchangeId);
    this.#exchanges.delete(exchangeId);
    this.#deadlines.delete(exchangeId);
    if (exchange === undefined || exchange.state === "waiting" || isWhole) return;
    const listenerId = this.#listeners.get(exchange.nodeId);
    if (listenerId === undefined) return;
    this.#effects.push({ kind: "notify", listenerId, exchangeId, isOver: true });
  }

  #end(exchangeId: string, refusal: Refusal): void {
    this.#forget(exchangeId, { isWhole: false });
    this.#effects.push({ kind: "end-exchange", exchangeId, refusal });
  }

  #take(): ExchangeEffects {
    const effects = this.#effects;
    this.#effects = [];
    return effects;
  }
}
