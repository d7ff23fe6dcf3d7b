import type { AnyCommand } from "../../define-command.ts";
import { defineAvailabilityCommand } from "./change-node.ts";

export const nodePause: AnyCommand = defineAvailabilityCommand(
  "Stop scheduling new tasks on nodes; existing tasks keep running",
  "PAUSE",
  "is already paused",
);
