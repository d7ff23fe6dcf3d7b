import type { AnyCommand } from "../../framework/define-command.ts";
import { defineDataUpdate } from "../../versions/update-data.ts";

export const secretUpdate: AnyCommand = defineDataUpdate("secret");
