import type { AnyCommand } from "../../define-command.ts";
import { defineAvailabilityCommand } from "./change-node.ts";

export const nodeDrain: AnyCommand = defineAvailabilityCommand(
  "Move a node's tasks to other nodes and stop scheduling on it",
  "DRAIN",
  "is already drained",
);
