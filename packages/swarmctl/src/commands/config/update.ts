import type { AnyCommand } from "../../cli/command/define-command.ts";
import { defineDataUpdate } from "../../operations/rotation/update-data.ts";

export const configUpdate: AnyCommand = defineDataUpdate("config");
