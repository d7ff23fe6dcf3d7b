// Streams the proxy's configuration to nodes, independent of the protocol. Each manager serves from its own copy of the
// store.
import type { FollowGatewayRequest, GatewayMessage } from "@swarmkit/proto/types";
import {
  buildTable,
  concernsGateway,
  GatewayFollower,
  type GatewayTable,
} from "../../../core/gateway/gateway-feed.ts";
import type { Millis } from "../../../core/lib/time.ts";
import type { Commit } from "../../../core/store/types.ts";
import type { CancelTimer } from "../../base/clock.ts";
import { RefusalError } from "../../base/refusal-error.ts";
import { Feed } from "../api/feed.ts";
import {
  endNodeFeeds,
  type FeedSource,
  findAwaitedIndex,
  readNodeFeed,
} from "../api/node-feeds.ts";

/** The pause after a message, so that a burst of commits does not rebuild the table for each. */
const gatherMs: Millis = 50;
const sleepMsMax: Millis = 10 * 60_000;

export interface GatewayStreamsOptions extends FeedSource {
  readonly wallNow: () => Millis;
}

export class GatewayStreams {
  readonly #options: GatewayStreamsOptions;
  /** Each feed, and whether it is waiting for this manager to catch up. */
  readonly #feeds = new Map<Feed<GatewayMessage>, { isBehind: boolean }>();
  #table: GatewayTable | undefined;
  #cancelExpiry: CancelTimer | undefined;

  constructor(options: GatewayStreamsOptions) {
    this.#options = options;
  }

  handle({ events }: Commit): void {
    if (this.#feeds.size === 0) return;
    if (events.some(concernsGateway)) this.#refresh();
    for (const [feed, { isBehind }] of this.#feeds) if (isBehind) feed.wake();
  }

  stop(): void {
    endNodeFeeds(this.#feeds.keys());
  }

  async *follow(
    nodeId: string,
    request: FollowGatewayRequest,
    signal: AbortSignal,
  ): AsyncGenerator<GatewayMessage, void, undefined> {
    const { clock, newestIndex, view } = this.#options;
    const follower = new GatewayFollower(nodeId, findAwaitedIndex(this.#options, request.index));
    const state = { isBehind: false };
    const feed: Feed<GatewayMessage> = new Feed(() => {
      state.isBehind = follower.isBehind(newestIndex());
      if (!state.isBehind && !follower.hasTask(view())) {
        feed.end(new RefusalError("not-found", "this node has no gateway task"));
      }
      return follower.nextMessage(this.#currentTable(), view(), newestIndex());
    });
    this.#feeds.set(feed, state);
    const pacing = { clock, isBehind: () => state.isBehind, gatherMs: () => gatherMs };
    try {
      yield* readNodeFeed(feed, pacing, signal);
    } finally {
      this.#feeds.delete(feed);
      if (this.#feeds.size === 0) this.#refresh();
    }
  }

  #currentTable(): GatewayTable {
    if (this.#table !== undefined) return this.#table;
    const { clock, view, wallNow } = this.#options;
    const now = wallNow();
    this.#table = buildTable(view(), now);
    const { validUntil } = this.#table;
    if (validUntil !== undefined) {
      const at = clock.now() + Math.min(validUntil - now, sleepMsMax);
      this.#cancelExpiry = clock.setTimer(at, () => this.#refresh());
    }
    return this.#table;
  }

  #refresh(): void {
    this.#table = undefined;
    this.#cancelExpiry?.();
    for (const feed of this.#feeds.keys()) feed.wake();
  }
}
