import type { DeepPartial, WatchMessage, WatchRequest } from "@swarmkit/proto/types";
import { RpcError } from "../client/rpc-error.ts";
import type { CommandContext } from "../context.ts";
import { Patience } from "./patience.ts";

/** Resumes after the last version when the watch is interrupted. Warns if it cannot resume without a gap. */
export async function* followEvents(
  context: CommandContext,
  request: DeepPartial<WatchRequest>,
): AsyncGenerator<WatchMessage, void, undefined> {
  let { resumeFrom } = request;
  let hasGap = false;
  let patience: Patience | undefined;
  for (;;) {
    try {
      for await (const message of context.client.watch({ ...request, resumeFrom })) {
        if (hasGap)
          context.tell(
            "Some events may be missing: the manager cannot resume from the last event\n",
          );
        hasGap = false;
        patience ??= new Patience(context);
        patience.succeeded();
        resumeFrom = message.version ?? resumeFrom;
        yield message;
      }
      return;
    } catch (error) {
      // Do not retry if the very first connection fails.
      if (patience === undefined) throw error;
      if (isCompacted(error)) resumeFrom = undefined;
      else await patience.bear(error);
      // Go SwarmKit managers do not always send a version.
      hasGap = resumeFrom === undefined;
    }
  }
}

/** Whether the log was compacted past the version. Go SwarmKit managers signal this only in the message text. */
function isCompacted(error: unknown): boolean {
  return error instanceof RpcError && error.message.includes("unavailable due to compaction");
}
