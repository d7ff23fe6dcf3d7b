import { isStopped } from "@swarmkit/spec";
import { usageError } from "../../base/errors.ts";
import type { Since } from "../../base/parse/since.ts";
import { type LogFlags, logFlags } from "../../cli/flags/log-flags.ts";
import { serviceName } from "../../format/names.ts";
import { type AnyCommand, defineCommand } from "../../operations/command/define-command.ts";
import { type ProjectFlags, projectFlags } from "../../stack/project/find-project.ts";
import { serviceLogs } from "../service/logs.ts";
import { stackLogs } from "../stack/logs.ts";
import { findMembers, listServices, servicesArgument } from "./find-services.ts";

interface Flags extends LogFlags, ProjectFlags {
  readonly noColor: boolean;
  readonly noLogPrefix: boolean;
  readonly noResolve: boolean;
}

const { short: _, ...longFileFlag } = projectFlags.file;

const epoch: Since = { kind: "at", timestamp: { seconds: 1, nanos: 0 } };

export const projectLogs: AnyCommand = defineCommand<Flags>({
  summary: "Show the logs of the project's services",
  examples: [
    ["Follow all services", "swarmctl logs -f"],
    ["Show the last 100 lines of one service", "swarmctl logs -n 100 web"],
  ],
  moreArguments: [servicesArgument],
  flags: {
    ...logFlags,
    // As in Compose, -n is --tail and -f is --follow.
    tail: { ...logFlags.tail, short: "n" },
    noResolve: { kind: "switch", summary: "show IDs instead of names" },
    noColor: { kind: "switch", isHidden: true, summary: "same as NO_COLOR=1" },
    noLogPrefix: { kind: "switch", summary: "same as --raw" },
    ...projectFlags,
    file: longFileFlag,
  },
  async run(given, { more, flags }) {
    const context = {
      ...given,
      environment: { ...given.environment, ...(flags.noColor && { NO_COLOR: "1" }) },
      resolvesNames: given.resolvesNames && flags.noResolve !== true,
    };
    const { members, stack } = await findMembers(context, flags, more);
    const sidecar = members.find(({ container }) => container !== undefined)?.container;
    if (sidecar !== undefined && members.length > 1) {
      const why = "it is a sidecar, whose logs are part of its service's";
      throw usageError(`cannot select ${sidecar}`, why, "name only the sidecar, or only services");
    }
    // A stopped service has no tasks, and only a search by time reads the logs that their nodes have kept.
    const needsArchive = !flags.follow && members.some(({ service }) => isStopped(service.spec));
    const own = {
      ...flags,
      needsArchive,
      since: flags.since ?? (needsArchive ? epoch : undefined),
      container: sidecar ?? flags.container,
      raw: flags.raw ?? flags.noLogPrefix,
    };
    if (stack !== undefined && more.length === 0)
      return await stackLogs.run(context, { names: [stack], more: [stack], flags: own });
    const [first = "", ...others] = listServices(members).map(serviceName);
    await serviceLogs.run(context, { names: [first, ...others], more: [], flags: own });
  },
});
