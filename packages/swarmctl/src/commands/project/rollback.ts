import { serviceName } from "../../format/names.ts";
import { type AnyCommand, defineCommand } from "../../operations/command/define-command.ts";
import { type ProjectFlags, projectFlags } from "../../stack/project/find-project.ts";
import { serviceRollback } from "../service/rollback.ts";
import { stackRollback } from "../stack/rollback.ts";
import { findChanged } from "./find-services.ts";

export const projectRollback: AnyCommand = defineCommand<ProjectFlags>({
  summary: "Return the project, or one of its services, to the previous version",
  examples: [
    ["Undo the last deployment", "swarmctl rollback"],
    ["Undo the last change of one service", "swarmctl rollback web"],
  ],
  moreArguments: [{ name: "service", completes: "service" }],
  flags: { ...stackRollback.flags, ...projectFlags },
  async run(context, { more, flags }) {
    const { services, stack } = await findChanged(context, flags, more);
    if (stack !== undefined && more.length === 0)
      return await stackRollback.run(context, { names: [stack], more: [stack], flags });
    const [name = ""] = services.map(serviceName);
    await serviceRollback.run(context, { names: [name], more: [], flags });
  },
});
