// Waits for a state of the swarm: starts a watch, lists the objects, follows the events, and starts over if the stream is interrupted.

import type { DeepPartial } from "@swarmkit/proto";
import type { WatchMessage, WatchRequest } from "@swarmkit/proto/types";
import { TimedIterator } from "../base/timed-iterator.ts";
import { RpcError } from "../client/rpc-error.ts";
import type { CommandContext } from "../framework/context.ts";
import { RetryBudget } from "./retry-budget.ts";

/** The bits of a watch entry's `action`. */
export const watchActions = { create: 1, update: 2, remove: 4, all: 7 } as const;

/** Returns the next message, or undefined if none has arrived by `untilMs`. */
export type NextMessage = (untilMs: number) => Promise<WatchMessage | undefined>;

interface Watch<Listed, Result> {
  readonly entries: readonly DeepPartial<WatchRequest["entries"][number]>[];
  /** Prints a line about a lost connection. Defaults to stderr. */
  readonly say?: (line: string) => void;
  /** Runs once the watch is established, so that no later change is missed. */
  readonly list: () => Promise<Listed>;
  /** `deadlineMs` is when --timeout expires. */
  readonly follow: (next: NextMessage, deadlineMs: number, listed: Listed) => Promise<Result>;
}

export async function watchSwarm<Listed, Result>(
  context: CommandContext,
  { entries, say, list, follow }: Watch<Listed, Result>,
): Promise<Result> {
  const { client, now, pause, timeoutMs = Infinity } = context;
  const deadlineMs = now() + timeoutMs;
  const retries = new RetryBudget(context, { deadlineMs, ...(say && { say }) });
  for (;;) {
    const messages = new TimedIterator(client.watch({ entries }), pause);
    const next: NextMessage = async (untilMs) => {
      const result = await messages.next(untilMs - now());
      if (result?.done === true) throw new RpcError("UNAVAILABLE", "the watch stream closed");
      return result?.value;
    };
    try {
      // The first message confirms that the watch is established.
      await messages.next(Infinity);
      const listed = await list();
      retries.succeeded();
      return await follow(next, deadlineMs, listed);
    } catch (error) {
      await retries.backOff(error);
    } finally {
      messages.close();
    }
  }
}
