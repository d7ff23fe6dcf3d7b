// The inputs of the actions that run a command.
import type { CommandAction } from "../../../../view-model/actions.ts";
import { adminActions } from "../../../../view-model/areas/admin.ts";
import { isIn } from "../../../../view-model/tables.ts";
import { AdminFields } from "./admin-fields.tsx";
import type { Props } from "./fields.ts";
import { DeployFields } from "./project-fields.tsx";

export function CommandFields({ initial, onChange }: Props<CommandAction>) {
  if (isIn(adminActions, initial)) return <AdminFields initial={initial} onChange={onChange} />;
  return initial.kind === "deploy" && <DeployFields initial={initial} onChange={onChange} />;
}
