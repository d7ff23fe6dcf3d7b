// The leader's side of log streaming. Decides which nodes a subscription involves, what to request from each, which
// messages to accept, and when the subscription is complete. See docs/inside/logs.md.
import type { SubscribeLogsRequest, Task } from "@swarmkit/proto/types";
import { DeadlineQueue } from "../lib/deadline-queue.ts";
import type { IdSource } from "../lib/ids.ts";
import type { Load } from "../lib/load.ts";
import { type Outcome, type Refusal, succeed } from "../lib/outcome.ts";
import type { Millis } from "../lib/time.ts";
import { isNodeLoss } from "../store/node-loss.ts";
import type { Commit, ReadView } from "../store/types.ts";
import type {
  Delivery,
  LogBrokerEffect,
  LogBrokerEffects,
  LogStreamId,
  PublishInput,
} from "./effects.ts";
import {
  askAgainDelayMs,
  attemptsMax,
  connectMsMax,
  silenceMsMax,
  subscriptionsMax,
} from "./limits.ts";
import {
  checkRequest,
  listenerReplaced,
  nodeLost,
  subscriptionChanged,
  subscriptionIdMissing,
  subscriptionUnknown,
  tooManySubscriptions,
} from "./refusals.ts";
import { isOfSelectedJob, selectTasks, withRuns } from "./select-tasks.ts";
import { Share, Subscription } from "./subscription.ts";
import { takeOutput } from "./take-output.ts";

/** The stream on which a node receives subscriptions. */
export interface Listener {
  readonly streamId: LogStreamId;
  /** Taken from the caller's certificate. */
  readonly nodeId: string;
}

export class LogBroker {
  readonly #ids: IdSource;
  /** Keyed by the subscriber's stream ID. */
  readonly #subscriptions = new Map<LogStreamId, Subscription>();
  /** Unfinished shares, keyed by the subscription ID sent to their node. */
  readonly #shares = new Map<string, Share>();
  /** The subscription stream of each listening node. */
  readonly #listeners = new Map<string, LogStreamId>();
  readonly #publications = new Map<LogStreamId, Share>();
  /** When each share times out or is retried, by share ID. */
  readonly #deadlines = new DeadlineQueue();
  #effects: LogBrokerEffect[] = [];

  constructor({ ids }: { readonly ids: IdSource }) {
    this.#ids = ids;
  }

  get load(): Load {
    return { name: "log-subscriptions", used: this.#subscriptions.size, max: subscriptionsMax };
  }

  /** Called when a client subscribes to logs. */
  openSubscriber(
    input: { readonly streamId: LogStreamId; readonly request: SubscribeLogsRequest },
    view: ReadView,
    now: Millis,
  ): Outcome<LogBrokerEffects> {
    const checked = checkRequest(input.request);
    if (!checked.ok) return checked;
    if (this.#subscriptions.size >= subscriptionsMax) return tooManySubscriptions;
    const { options, selector } = checked.value;
    const wanted = { options, selector: withRuns(selector, view) };
    const subscription = new Subscription(input.streamId, wanted);
    this.#subscriptions.set(input.streamId, subscription);
    for (const task of selectTasks(subscription, view)) {
      this.#shareOf(subscription, task.nodeId).addTask(task);
    }
    for (const nodeId of subscription.selector.nodeIds) this.#shareOf(subscription, nodeId);
    for (const share of subscription.shares.values()) this.#begin(share, view, now);
    this.#finishIfComplete(subscription);
    return succeed(this.#take());
  }

  /** Called when a subscriber disconnects. */
  closeSubscriber(streamId: LogStreamId): LogBrokerEffects {
    const subscription = this.#subscriptions.get(streamId);
    this.#subscriptions.delete(streamId);
    for (const shares of subscription?.listShareMaps() ?? []) {
      for (const share of shares.values()) this.#close(share);
    }
    return this.#take();
  }

  /** Called when a node starts listening for subscriptions. */
  openListener({ streamId, nodeId }: Listener, now: Millis): LogBrokerEffects {
    // If an earlier stream is still open, its connection is dead, and so are the node's publish streams.
    if (this.#listeners.has(nodeId)) {
      this.#hangUp(nodeId, listenerReplaced);
      for (const share of this.#sharesOf(nodeId)) this.#breakOff(share, now);
    }
    this.#listeners.set(nodeId, streamId);
    for (const share of this.#sharesOf(nodeId)) this.#ask(share, now);
    return this.#take();
  }

  /**
   * Called when a node stops listening. Publish streams that are already open may continue, but unanswered requests are
   * lost.
   */
  closeListener({ streamId, nodeId }: Listener, now: Millis): LogBrokerEffects {
    if (this.#listeners.get(nodeId) !== streamId) return this.#take();
    this.#listeners.delete(nodeId);
    for (const share of this.#sharesOf(nodeId)) {
      if (share.publication === undefined) this.#breakOff(share, now);
    }
    return this.#take();
  }

  /** Handles log messages from a node. The node's inactivity timeout is suspended until `delivered` is called. */
  publish({ streamId, nodeId, message }: PublishInput, view: ReadView): Outcome<Delivery> {
    const { subscriptionId, messages } = message;
    if (subscriptionId === "") return subscriptionIdMissing;
    const bound = this.#publications.get(streamId);
    if (bound !== undefined && bound.id !== subscriptionId) return subscriptionChanged;
    const share = bound ?? this.#shares.get(subscriptionId);
    if (share === undefined || share.nodeId !== nodeId) return subscriptionUnknown;
    if (bound === undefined) this.#bind(share, streamId);
    this.#deadlines.delete(share.id);
    const taken = takeOutput(share, messages, view);
    if (!taken.ok) return taken;
    return succeed({ subscriberId: share.subscription.subscriberId, messages: taken.value });
  }

  /** Restarts the node's inactivity timeout once the stream's last messages have been delivered. */
  delivered(streamId: LogStreamId, now: Millis): void {
    const share = this.#publications.get(streamId);
    if (share !== undefined) this.#expectAnswer(share, now);
  }

  /** Called when a node's publish stream closes, either complete (`isWhole`) or interrupted. */
  closePublication(
    { streamId, isWhole }: { readonly streamId: LogStreamId; readonly isWhole: boolean },
    now: Millis,
  ): LogBrokerEffects {
    const share = this.#publications.get(streamId);
    this.#publications.delete(streamId);
    // A stream that was replaced or timed out has already been dropped.
    if (share === undefined) return this.#take();
    if (isWhole && !share.isFollowed) {
      share.publication = undefined;
      this.#finish(share);
    } else {
      this.#breakOff(share, now);
    }
    return this.#take();
  }

  handle(commit: Commit, view: ReadView, now: Millis): LogBrokerEffects {
    for (const event of commit.events) {
      if (isNodeLoss(event)) {
        this.#loseNode(event.object.id, now);
      } else if (event.table === "task" && event.kind !== "remove" && event.object.nodeId !== "") {
        for (const subscription of this.#subscriptions.values()) {
          if (subscription.options.follow) this.#follow(subscription, event.object, view, now);
        }
      } else if (event.table === "service" && event.kind === "remove") {
        for (const { runShares } of this.#subscriptions.values()) {
          for (const share of runShares.get(event.object.id)?.values() ?? []) this.#close(share);
          runShares.delete(event.object.id);
        }
      }
    }
    return this.#take();
  }

  tick(now: Millis): LogBrokerEffects {
    for (const id of this.#deadlines.takeDue(now)) {
      const share = this.#shares.get(id);
      if (share === undefined) continue;
      if (share.isFollowed) this.#ask(share, now);
      else if (!share.isAsked) this.#giveUp(share, "is not available");
      else this.#giveUp(share, `has not responded for ${silenceMsMax / 1000} s`);
    }
    return this.#take();
  }

  nextDeadline(): Millis | undefined {
    return this.#deadlines.next();
  }

  #follow(subscription: Subscription, task: Task, view: ReadView, now: Millis): void {
    const runId = subscription.matches(task) ? undefined : task.serviceId;
    if (runId !== undefined && !isOfSelectedJob(task, subscription.selector, view)) return;
    const isNew = !subscription.sharesFor(runId).has(task.nodeId);
    const share = this.#shareOf(subscription, task.nodeId, runId);
    share.addTask(task);
    if (isNew) this.#begin(share, view, now);
  }

  /** Returns the node's share of a subscription, creating it if needed. */
  #shareOf(subscription: Subscription, nodeId: string, runId?: string): Share {
    const shares = subscription.sharesFor(runId);
    const existing = shares.get(nodeId);
    if (existing !== undefined) return existing;
    const share = new Share(subscription, nodeId, this.#ids(), runId);
    shares.set(nodeId, share);
    subscription.openCount += 1;
    this.#shares.set(share.id, share);
    return share;
  }

  /** Returns a node's unfinished shares. */
  #sharesOf(nodeId: string): readonly Share[] {
    const maps = [...this.#subscriptions.values()].flatMap((one) => one.listShareMaps());
    return maps.flatMap((shares) => {
      const share = shares.get(nodeId);
      return share !== undefined && this.#shares.has(share.id) ? share : [];
    });
  }

  #begin(share: Share, view: ReadView, now: Millis): void {
    const node = view.get("node", share.nodeId);
    if (share.isFollowed || (node !== undefined && node.status.state !== "DOWN")) {
      this.#ask(share, now);
    } else {
      this.#giveUp(share, node === undefined ? "was removed" : "is not available");
    }
  }

  #ask(share: Share, now: Millis): void {
    // The node is already publishing, on a different connection from the one it listens on.
    if (share.publication !== undefined) return;
    const isAsked = this.#tell(share, { close: false });
    if (isAsked) this.#expectAnswer(share, now);
    else if (!share.isFollowed) this.#deadlines.set(share.id, now + connectMsMax);
    share.isAsked = isAsked;
  }

  #expectAnswer(share: Share, now: Millis): void {
    if (!share.isFollowed) this.#deadlines.set(share.id, now + silenceMsMax);
  }

  /** Sends the share's subscription to its node. Returns false if the node is not listening. */
  #tell(share: Share, { close }: { readonly close: boolean }): boolean {
    const streamId = this.#listeners.get(share.nodeId);
    if (streamId === undefined) return false;
    for (const message of share.toMessages(close)) {
      this.#effects.push({ kind: "subscription", streamId, message });
    }
    return true;
  }

  #bind(share: Share, streamId: LogStreamId): void {
    this.#endPublication(share);
    share.publication = streamId;
    this.#publications.set(streamId, share);
  }

  #endPublication(share: Share): void {
    const { publication } = share;
    if (publication === undefined) return;
    share.publication = undefined;
    this.#publications.delete(publication);
    this.#effects.push({ kind: "end-publication", streamId: publication });
  }

  #hangUp(nodeId: string, { code, message }: Refusal): void {
    const streamId = this.#listeners.get(nodeId);
    this.#listeners.delete(nodeId);
    if (streamId === undefined) return;
    this.#effects.push({ kind: "close-listener", streamId, code, message });
  }

  #loseNode(nodeId: string, now: Millis): void {
    this.#hangUp(nodeId, nodeLost);
    for (const share of this.#sharesOf(nodeId)) {
      if (share.isFollowed || share.publication !== undefined) this.#breakOff(share, now);
      else this.#giveUp(share, "is not available");
    }
  }

  /** Ends the current attempt after an interruption, and either retries or gives up. */
  #breakOff(share: Share, now: Millis): void {
    const hasBegun = share.publication !== undefined;
    this.#endPublication(share);
    if (!share.isFollowed && (hasBegun || share.attempts >= attemptsMax)) {
      this.#giveUp(share, "disconnected unexpectedly");
      return;
    }
    this.#renew(share);
    const waitMs = share.isFollowed ? askAgainDelayMs : connectMsMax;
    this.#deadlines.set(share.id, now + waitMs);
  }

  /**
   * Prepares the share to resume after the output already received. It gets a new ID, because SwarmKit's agents ignore
   * a subscription ID that they have seen before, even if its stream was interrupted.
   */
  #renew(share: Share): void {
    if (share.isAsked && !this.#tell(share, { close: true })) share.staleId = share.id;
    share.isAsked = false;
    this.#shares.delete(share.id);
    this.#deadlines.delete(share.id);
    share.beginAnew(this.#ids());
    this.#shares.set(share.id, share);
  }

  #giveUp(share: Share, why: string): void {
    const names = share.describeTasks();
    const tasks = names === "" ? "" : ` (missing: ${names})`;
    share.subscription.miss(`node ${share.nodeId} ${why}${tasks}`);
    this.#finish(share);
  }

  #finish(share: Share): void {
    this.#close(share);
    this.#finishIfComplete(share.subscription);
  }

  /** Closes a share and notifies its node, which otherwise keeps the subscription. */
  #close(share: Share): void {
    if (!this.#shares.delete(share.id)) return;
    share.subscription.openCount -= 1;
    this.#deadlines.delete(share.id);
    if (share.isAsked) this.#tell(share, { close: true });
    this.#endPublication(share);
  }

  /** A subscription that follows logs never completes. */
  #finishIfComplete(subscription: Subscription): void {
    const { subscriberId, options, openCount, warning } = subscription;
    if (options.follow || openCount > 0) return;
    if (!this.#subscriptions.delete(subscriberId)) return;
    this.#effects.push({ kind: "end-subscriber", streamId: subscriberId, warning });
  }

  #take(): LogBrokerEffects {
    const effects = this.#effects;
    this.#effects = [];
    return effects;
  }
}
