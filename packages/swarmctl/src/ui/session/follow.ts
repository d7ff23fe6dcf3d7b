// Follows a change that the managers have accepted to its outcome, as the commands do without --detach.
import type { Service } from "@swarmkit/proto/types";
import { findHoldReason } from "@swarmkit/spec/releases";
import { CliError } from "../../base/errors.ts";
import { skipFailure } from "../../client/rpc-error.ts";
import { serviceName } from "../../format/names.ts";
import type { CommandContext } from "../../operations/command/context.ts";
import { findService } from "../../operations/find-object.ts";
import { type Awaited, awaitService } from "../../operations/service/await-service.ts";
import { tellNowhere } from "../../operations/service/tell-nowhere.ts";
import { loadUrls, offerChoices } from "../../stack/report/release-report.ts";
import type { Verdict } from "../../view-model/steps.ts";

export type Follow = (context: CommandContext) => Promise<Omit<Verdict, "kind">>;

/** A task that finds no node waits indefinitely, and nobody watches a dialog for that long. */
const followMsMax = 15 * 60_000;

/** `accepted` is the verdict so far. */
export async function followChange(
  context: CommandContext,
  follow: Follow,
  accepted: Verdict,
): Promise<Verdict> {
  const end = await follow({ ...context, timeoutMs: followMsMax }).catch((error: unknown) => {
    if (error instanceof CliError && error.kind === "timeout") return toUnfinished(accepted);
    throw error;
  });
  return { ...end, kind: "verdict", durationMs: context.now() - context.nowMs };
}

export function toUnfinished(accepted: Verdict): Verdict {
  return { ...accepted, tone: "warning", text: `${accepted.text} continues in the background` };
}

/** `done` states the effect, as in "Restarted web". */
export function followService(
  { id: serviceId }: Service,
  done: string,
  options: Pick<Awaited, "isRollback" | "isScaling"> = {},
): Follow {
  return async (context) => {
    const service = await findService(context, serviceId);
    await awaitService(context, { ...options, service, endsOnCrashLoop: true });
    await tellNowhere(context, service).catch(skipFailure);
    const latest = await findService(context, serviceId);
    const hold = findHoldReason(latest);
    if (hold === undefined || options.isScaling)
      return { tone: "ok", text: done, links: await loadUrls(context, service) };
    const text = `The update of ${serviceName(service)} is held`;
    return {
      tone: "warning",
      text,
      ...(hold === "promotion" && (await offerChoices(context, [latest]))),
    };
  };
}
