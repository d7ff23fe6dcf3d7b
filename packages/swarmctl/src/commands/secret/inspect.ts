import { formatSecret } from "../../format/secrets-and-configs.ts";
import { type AnyCommand, defineCommand } from "../../framework/define-command.ts";
import { findSecret } from "../../operations/find-object.ts";
import {
  type InspectFlags,
  inspectAll,
  inspectFlags,
  type PrettyFlag,
  prettyFlag,
} from "../../output/inspect-output.ts";

export const secretInspect: AnyCommand = defineCommand<InspectFlags & PrettyFlag>({
  summary: "Show details of secrets, without their data",
  argument: { name: "secret", completes: "secret", isVariadic: true },
  flags: { ...inspectFlags, ...prettyFlag },
  run: (context, input) =>
    inspectAll(context, input, {
      find: (wanted) => findSecret(context, wanted),
      makeText: formatSecret,
      toDocker: ({ toDockerSecret }, secret) => toDockerSecret(secret),
    }),
});
