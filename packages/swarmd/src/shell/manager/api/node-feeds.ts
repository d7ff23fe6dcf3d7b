// The streams on which nodes follow this manager's copy of the store.
import type { Millis } from "../../../core/lib/time.ts";
import type { ReadView } from "../../../core/store/types.ts";
import type { Clock } from "../../base/clock.ts";
import { pause } from "../../base/pause.ts";
import { RefusalError } from "../../base/refusal-error.ts";
import type { Feed } from "./feed.ts";

/** Time allowed for a manager whose store is behind the client's version to catch up. */
const catchUpMsMax: Millis = 5000;

/** This manager's copy of the store. */
export interface FeedSource {
  readonly clock: Clock;
  readonly view: () => ReadView;
  /** Index of the latest log entry in the view. */
  readonly newestIndex: () => number;
  readonly isSoleLeader: () => boolean;
}

/** Returns the index that a stream must reach first. An only manager awaits none: a later one is from before a recovery. */
export function findAwaitedIndex({ isSoleLeader }: FeedSource, knownIndex: number): number {
  return isSoleLeader() ? 0 : knownIndex;
}

interface Pacing {
  readonly clock: Clock;
  readonly isBehind: () => boolean;
  /** The pause after a message, in which further changes accumulate. */
  readonly gatherMs: () => Millis;
}

/** Throws a `RefusalError` if the client must try another manager. */
export async function* readNodeFeed<Message>(
  feed: Feed<Message>,
  { clock, gatherMs, isBehind }: Pacing,
  signal: AbortSignal,
): AsyncGenerator<Message, void, undefined> {
  const cancel = clock.setTimer(clock.now() + catchUpMsMax, () => {
    if (isBehind()) feed.end(tryAnother("this manager's state is older than the client's"));
  });
  try {
    for await (const message of feed.read(signal)) {
      yield message;
      await pause(clock, gatherMs(), signal);
    }
  } finally {
    cancel();
  }
}

export function endNodeFeeds(feeds: Iterable<Feed<unknown>>): void {
  const refusal = tryAnother("this manager is shutting down");
  for (const feed of feeds) feed.end(refusal);
}

function tryAnother(why: string): RefusalError {
  return new RefusalError("unavailable", `${why}; try another manager`);
}
