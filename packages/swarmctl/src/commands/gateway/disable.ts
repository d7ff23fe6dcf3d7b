import { type AnyCommand, defineCommand } from "../../cli/command/define-command.ts";
import { warnOfDownProxies } from "../../operations/down-proxies.ts";

export const gatewayDisable: AnyCommand = defineCommand<object>({
  summary: "Stop the gateway; routes and certificates are kept",
  flags: {},
  async run(context) {
    const { routes, serviceId } = await context.client.call("GetGateway", {});
    await warnOfDownProxies(context);
    if (serviceId !== "") await context.client.call("RemoveService", { serviceId });
    const note = routes.length === 0 ? "" : ` Routes that are no longer served: ${routes.length}.`;
    context.write(`The gateway is disabled.${note}\n`);
  },
});
