import type { Service } from "@swarmkit/proto/types";
import { isCronJob } from "@swarmkit/spec/releases";
import { describeInvalidSchedule, describeNextRun } from "../../format/next-run.ts";
import type { CommandContext } from "../../operations/command/context.ts";
import type { FlagRecords, FlagValues } from "../../operations/command/define-command.ts";
import { tellNowhere } from "../../operations/service/tell-nowhere.ts";

/** Flags of commands that wait for a service to converge. */
export interface WaitFlags {
  readonly detach: boolean;
  readonly quiet: boolean;
}

export const waitFlags: FlagRecords<WaitFlags> = {
  detach: {
    kind: "switch",
    short: "d",
    summary: "exit immediately instead of waiting for the tasks to run",
  },
  quiet: { kind: "switch", short: "q", summary: "suppress progress output" },
};

/** Waits for a service to converge, unless --detach is set. */
export async function waitAsFlagged(
  context: CommandContext,
  flags: FlagValues<WaitFlags>,
  awaited: {
    readonly service?: Service | undefined;
    readonly isRollback?: boolean;
    readonly isScaling?: boolean;
  },
): Promise<void> {
  const { service } = awaited;
  if (service === undefined) return;
  if (isCronJob(service.spec)) {
    if (flags.quiet === true) return;
    for (const text of describeInvalidSchedule(service)) context.report({ kind: "warning", text });
    const text = describeNextRun(service, context.now());
    if (text !== "") context.report({ kind: "info", text });
    return;
  }
  if (flags.detach !== true) {
    const { awaitService } = await import("../../operations/service/await-service.ts");
    await awaitService(context, { ...awaited, service, isQuiet: flags.quiet });
  }
  // The operation has succeeded, so ignore a failure of this check.
  await tellNowhere(context, service).catch(() => undefined);
}
