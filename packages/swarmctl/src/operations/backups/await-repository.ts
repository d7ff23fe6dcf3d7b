import { hasStatus } from "../../client/rpc-error.ts";
import type { CommandContext } from "../command/context.ts";

const retryDelayMs = 1000;
const waitMsMax = 60_000;

/** The leader reads the repository for only a few requests at a time, and refuses the others before it changes anything. */
export async function awaitRepository<Response>(
  { now, pause, signal }: Pick<CommandContext, "now" | "pause" | "signal">,
  request: () => Promise<Response>,
): Promise<Response> {
  const endMs = now() + waitMsMax;
  for (;;) {
    try {
      return await request();
    } catch (error) {
      if (!hasStatus(error, "RESOURCE_EXHAUSTED") || signal.aborted || now() >= endMs) throw error;
      await pause(retryDelayMs, signal);
    }
  }
}
