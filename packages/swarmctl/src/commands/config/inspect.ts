import type { AnyCommand } from "../../cli/command/define-command.ts";
import { defineInspect } from "../../cli/print/inspect-output.ts";
import { formatConfig } from "../../format/secrets-and-configs.ts";
import { findConfig } from "../../operations/find-object.ts";

export const configInspect: AnyCommand = defineInspect({
  kind: "config",
  summary: "Show details of configs, including their data",
  hasPretty: true,
  find: findConfig,
  makeText: formatConfig,
  toDocker: ({ toDockerConfig }, config) => toDockerConfig(config),
});
