// The actions for which the page runs a command as it is, so that it has no rules of its own.
import type { CommandContext } from "../../operations/command/context.ts";
import type { Change } from "../../ui/session/changes.ts";
import type { CommandAction } from "../../view-model/actions.ts";
import { adminActions } from "../../view-model/areas/admin.ts";
import { dataActions } from "../../view-model/areas/inventory.ts";
import { remedyActions } from "../../view-model/areas/remedies.ts";
import { isIn } from "../../view-model/tables.ts";
import { prepareAdminAction } from "./admin-actions.ts";
import { prepareDataAction } from "./data-actions.ts";
import { prepareProjectAction } from "./project-actions.ts";
import { prepareRemedy } from "./remedy-actions.ts";

export function prepareCommand(context: CommandContext, action: CommandAction): Promise<Change> {
  if (isIn(adminActions, action)) return prepareAdminAction(context, action);
  if (isIn(dataActions, action)) return prepareDataAction(context, action);
  if (isIn(remedyActions, action)) return prepareRemedy(context, action);
  return prepareProjectAction(context, action);
}
