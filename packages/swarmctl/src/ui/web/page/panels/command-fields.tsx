// The inputs of the actions that run a command.
import type { CommandAction } from "../../../../view-model/actions.ts";
import { adminActions } from "../../../../view-model/areas/admin.ts";
import { isIn } from "../../../../view-model/tables.ts";
import { AdminFields } from "./admin-fields.tsx";
import type { Props } from "./fields.ts";

export function CommandFields({ initial, onChange }: Props<CommandAction>) {
  return isIn(adminActions, initial) && <AdminFields initial={initial} onChange={onChange} />;
}
