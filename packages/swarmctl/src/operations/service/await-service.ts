// Waits for services to converge, and reports progress on stderr.

import type { Service } from "@swarmkit/proto/types";
import { isGateway } from "@swarmkit/spec/gateway";
import { adviseAfter, shortenPortError } from "@swarmkit/spec/problems";
import { CliError } from "../../base/errors.ts";
import type { CommandContext } from "../command/context.ts";
import { explainEnd, explainInterruptedWait } from "./rollout-errors.ts";
import { ServicesWatch } from "./services-watch.ts";

export interface Awaited {
  /** The service as returned by the create or update request. */
  readonly service: Service;
  readonly isRollback?: boolean;
  readonly isScaling?: boolean;
  /** Otherwise a service that crashes is awaited indefinitely, as with Docker. */
  readonly endsOnCrashLoop?: boolean;
  readonly isQuiet?: boolean | undefined;
  /** Tasks that have not changed since this version are not reported. By default, it is each service's own. */
  readonly sinceIndex?: number;
}

/** Resolves when the service has converged. Throws CliError on failure or timeout. */
export async function awaitService(context: CommandContext, awaited: Awaited): Promise<void> {
  await awaitServices(context, [awaited.service], awaited);
}

/** Like `awaitService`. The first failure ends the wait. */
export async function awaitServices(
  context: CommandContext,
  services: readonly Service[],
  options: Omit<Awaited, "service">,
): Promise<void> {
  const { isQuiet = false, isRollback = false, isScaling = false, sinceIndex } = options;
  const names = services.map(({ spec }) => spec.annotations.name);
  if (names[0] === undefined) return;
  try {
    const areGateways = services.every(({ spec }) => isGateway(spec.annotations));
    const crashLimit = areGateways || options.endsOnCrashLoop ? "loop" : undefined;
    const watch = await ServicesWatch.open(context, { isQuiet, crashLimit });
    for (const service of services)
      watch.add({
        service,
        sinceIndex: sinceIndex ?? service.meta.version.index,
        isRollback,
        isScaling,
      });
    const failure = await watch.until(new Set(names));
    if (failure === undefined) return;
    const { verdict, watched } = failure;
    if (areGateways && verdict.kind === "crash-loop" && watched.lastCrash !== undefined) {
      throw new CliError("not-converged", {
        what: "the gateway cannot start",
        why: shortenPortError(verdict.why),
        remedy: adviseAfter(watched.lastCrash),
      });
    }
    throw await explainEnd(context, failure, context.timeoutMs);
  } catch (error) {
    throw explainInterruptedWait(error, names[0]);
  }
}
