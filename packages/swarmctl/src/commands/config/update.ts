import type { AnyCommand } from "../../framework/define-command.ts";
import { defineDataUpdate } from "../../versions/update-data.ts";

export const configUpdate: AnyCommand = defineDataUpdate("config");
