import { formatSecret } from "../../format/secrets-and-configs.ts";
import type { AnyCommand } from "../../framework/define-command.ts";
import { findSecret } from "../../operations/find-object.ts";
import { defineInspect } from "../../output/inspect-output.ts";

export const secretInspect: AnyCommand = defineInspect({
  kind: "secret",
  summary: "Show details of secrets, without their data",
  hasPretty: true,
  find: findSecret,
  makeText: formatSecret,
  toDocker: ({ toDockerSecret }, secret) => toDockerSecret(secret),
});
