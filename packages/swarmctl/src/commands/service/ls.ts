import { serviceKeys } from "../../cli/filters/keys/service.ts";
import { narrowCommon } from "../../cli/filters/narrow.ts";
import { type ListFlags, listFlags } from "../../cli/print/output-flags.ts";
import { isUnknownCall } from "../../client/rpc-error.ts";
import { type AnyCommand, defineCommand } from "../../operations/command/define-command.ts";
import { listEveryService } from "./list-every-service.ts";
import { listServices } from "./list-services.ts";

export const serviceLs: AnyCommand = defineCommand<ListFlags>({
  summary: "List services",
  examples: [
    ["List all services", "swarmctl service ls"],
    ["List the services whose names start with shop", "swarmctl service ls --filter name=shop"],
  ],
  flags: listFlags(serviceKeys),
  async run(context, { flags }) {
    const { filter, format = "table", quiet } = flags;
    if (filter === undefined && (quiet === true || format === "table")) {
      try {
        return await listEveryService(context, flags);
      } catch (error) {
        if (!isUnknownCall(error)) throw error;
      }
    }
    const filters = narrowCommon(flags.filter);
    await listServices(context, flags, async () => {
      const { services } = await context.client.call("ListServices", { filters });
      return services;
    });
  },
});
