// Streams overlay network endpoints to nodes, independent of the protocol. Each manager serves from its own copy of the
// store.
import type { EndpointsMessage, FollowEndpointsRequest } from "@swarmkit/proto/types";
import type { EndpointFollower } from "../../../core/endpoints/endpoint-follower.ts";
import { EndpointFollowers } from "../../../core/endpoints/endpoint-followers.ts";
import { splitMessage } from "../../../core/endpoints/split-message.ts";
import type { Commit } from "../../../core/store/types.ts";
import { Feed } from "./feed.ts";
import { endNodeFeeds, type FeedSource, findAwaitedIndex, readNodeFeed } from "./node-feeds.ts";

/**
 * The interval between messages to a node grows by this much per subscribed node, because a routing mesh change goes to
 * all of them. The first change after an idle period is sent immediately.
 */
const gatherMsPerNode = 1;
const gatherMsMin = 20;
const gatherMsMax = 2000;

export class EndpointApi {
  readonly #options: FeedSource;
  readonly #followers = new EndpointFollowers();
  readonly #feeds = new Map<EndpointFollower, Feed<EndpointsMessage>>();

  constructor(options: FeedSource) {
    this.#options = options;
  }

  handle(commit: Commit): void {
    for (const follower of this.#followers.handle(commit, this.#options.view())) {
      this.#feeds.get(follower)?.wake();
    }
  }

  /** Disconnects all clients when this manager stops. */
  stop(): void {
    endNodeFeeds(this.#feeds.values());
  }

  /**
   * Streams a node's endpoints until the signal is aborted. Throws a `RefusalError` if the client must try another
   * manager.
   */
  async *follow(
    nodeId: string,
    request: FollowEndpointsRequest,
    signal: AbortSignal,
  ): AsyncGenerator<EndpointsMessage, void, undefined> {
    const { clock, newestIndex, view } = this.#options;
    const follower = this.#followers.add(
      nodeId,
      findAwaitedIndex(this.#options, request.index),
      view(),
    );
    const feed = new Feed(() => this.#followers.nextMessage(follower, newestIndex()));
    this.#feeds.set(follower, feed);
    const pacing = {
      clock,
      isBehind: () => follower.isBehind(newestIndex()),
      gatherMs: () =>
        Math.min(Math.max(this.#feeds.size * gatherMsPerNode, gatherMsMin), gatherMsMax),
    };
    try {
      for await (const message of readNodeFeed(feed, pacing, signal)) yield* splitMessage(message);
    } finally {
      this.#feeds.delete(follower);
      this.#followers.remove(follower);
    }
  }
}
