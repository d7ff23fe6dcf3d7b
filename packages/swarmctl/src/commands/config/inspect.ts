import { formatConfig } from "../../format/secrets-and-configs.ts";
import { type AnyCommand, defineCommand } from "../../framework/define-command.ts";
import { findConfig } from "../../operations/find-object.ts";
import {
  type InspectFlags,
  inspectAll,
  inspectFlags,
  type PrettyFlag,
  prettyFlag,
} from "../../output/inspect-output.ts";

export const configInspect: AnyCommand = defineCommand<InspectFlags & PrettyFlag>({
  summary: "Show details of configs, including their data",
  argument: { name: "config", completes: "config", isVariadic: true },
  flags: { ...inspectFlags, ...prettyFlag },
  run: (context, input) =>
    inspectAll(context, input, {
      find: (wanted) => findConfig(context, wanted),
      makeText: formatConfig,
      toDocker: ({ toDockerConfig }, config) => toDockerConfig(config),
    }),
});
