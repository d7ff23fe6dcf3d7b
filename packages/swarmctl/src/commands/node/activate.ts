import type { AnyCommand } from "../../define-command.ts";
import { defineAvailabilityCommand } from "./change-node.ts";

export const nodeActivate: AnyCommand = defineAvailabilityCommand(
  "Allow new tasks to be scheduled on nodes",
  "ACTIVE",
  "is already active",
);
