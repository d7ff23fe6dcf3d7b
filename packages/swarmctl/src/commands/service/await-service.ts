// Waits for one service to converge, and reports progress on stderr.
import type { Service } from "@swarmkit/proto/types";
import type { CommandContext } from "../../context.ts";
import { endOf, explainInterruptedWait } from "./rollout-errors.ts";
import { ServicesWatch } from "./services-watch.ts";

export interface Awaited {
  /** The service as returned by the create or update request. */
  readonly service: Service;
  readonly isRollback?: boolean;
  readonly isQuiet?: boolean | undefined;
}

/** Resolves when the service has converged. Throws CliError on failure or timeout. */
export async function awaitService(context: CommandContext, awaited: Awaited): Promise<void> {
  const { service, isRollback = false, isQuiet = false } = awaited;
  const { name } = service.spec.annotations;
  try {
    const watch = await ServicesWatch.open(context, { isQuiet, detectsCrashLoops: false });
    watch.add({ service, sinceIndex: service.meta.version.index, isRollback });
    const failure = await watch.until(new Set([name]));
    if (failure !== undefined) throw endOf(failure.verdict, name, context.timeoutMs);
  } catch (error) {
    throw explainInterruptedWait(error, name);
  }
}
