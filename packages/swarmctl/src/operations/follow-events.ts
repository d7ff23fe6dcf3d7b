import type { DeepPartial, WatchMessage, WatchRequest } from "@swarmkit/proto/types";
import { RpcError } from "../client/rpc-error.ts";
import type { CommandContext } from "../framework/context.ts";
import { RetryBudget } from "./retry-budget.ts";

/** Resumes after the last version when the watch is interrupted. Warns if it cannot resume without a gap. */
export async function* followEvents(
  context: CommandContext,
  request: DeepPartial<WatchRequest>,
): AsyncGenerator<WatchMessage, void, undefined> {
  let { resumeFrom } = request;
  let hasGap = false;
  let retries: RetryBudget | undefined;
  for (;;) {
    try {
      for await (const message of context.client.watch({ ...request, resumeFrom })) {
        if (hasGap)
          context.tell(
            "Some events may be missing: the manager cannot resume from the last event\n",
          );
        hasGap = false;
        retries ??= new RetryBudget(context);
        retries.succeeded();
        resumeFrom = message.version ?? resumeFrom;
        yield message;
      }
      return;
    } catch (error) {
      // Do not retry if the very first connection fails.
      if (retries === undefined) throw error;
      if (isCompacted(error)) resumeFrom = undefined;
      else await retries.backOff(error);
      // Go SwarmKit managers do not always send a version.
      hasGap = resumeFrom === undefined;
    }
  }
}

/** Whether the log was compacted past the version. Go SwarmKit managers signal this only in the message text. */
function isCompacted(error: unknown): boolean {
  return error instanceof RpcError && error.message.includes("unavailable due to compaction");
}
