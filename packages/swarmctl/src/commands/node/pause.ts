import type { AnyCommand } from "../../framework/define-command.ts";
import { defineAvailabilityCommand } from "../../operations/node/change-node.ts";

export const nodePause: AnyCommand = defineAvailabilityCommand(
  "Stop scheduling new tasks on nodes; existing tasks keep running",
  "PAUSE",
  "is already paused",
);
