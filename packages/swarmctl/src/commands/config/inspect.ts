import { formatConfig } from "../../format/secrets-and-configs.ts";
import type { AnyCommand } from "../../framework/define-command.ts";
import { findConfig } from "../../operations/find-object.ts";
import { defineInspect } from "../../output/inspect-output.ts";

export const configInspect: AnyCommand = defineInspect({
  kind: "config",
  summary: "Show details of configs, including their data",
  hasPretty: true,
  find: findConfig,
  makeText: formatConfig,
  toDocker: ({ toDockerConfig }, config) => toDockerConfig(config),
});
