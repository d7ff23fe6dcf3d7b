import { serviceKeys } from "../../cli/filters/keys/service.ts";
import { type ListFlags, listFlags } from "../../cli/print/output-flags.ts";
import { type AnyCommand, defineCommand } from "../../operations/command/define-command.ts";
import { chooseStack } from "../../stack/project/find-project.ts";
import { listServices } from "../service/list-services.ts";
import { findStackServices } from "./find-stack.ts";

export const stackServices: AnyCommand = defineCommand<ListFlags>({
  summary: "List the services of a stack",
  moreArguments: [{ name: "stack" }],
  flags: listFlags(serviceKeys),
  async run(context, { more: [name], flags }) {
    const stack = await chooseStack(context, name);
    const services = await findStackServices(context, stack);
    if (services.length === 0) context.tell(`Nothing found in stack: ${stack}\n`);
    else await listServices(context, flags, async () => services);
  },
});
