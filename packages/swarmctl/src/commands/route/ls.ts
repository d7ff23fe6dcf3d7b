import { findDownProxies } from "@swarmkit/spec/admission";
import { routeKey } from "@swarmkit/spec/gateway";
import { type FilterKeys, filterObjects, prefixKey } from "../../cli/filters/filter-key.ts";
import { type ListFlags, listFlags, writeList } from "../../cli/print/output-flags.ts";
import { readSwarm } from "../../client/load-state.ts";
import { type ListedRoute, toRouteTable } from "../../format/networks/gateway.ts";
import { type AnyCommand, defineCommand } from "../../operations/command/define-command.ts";
import { printFindings } from "../../operations/print-findings.ts";

const keys: FilterKeys<ListedRoute> = {
  name: prefixKey(({ name }) => name),
  service: prefixKey(({ serviceName }) => serviceName),
};

export const routeLs: AnyCommand = defineCommand<ListFlags>({
  summary: "List routes with their healthy backends and certificates",
  flags: listFlags(keys),
  async run(context, { flags }) {
    const gateway = await context.client.call("GetGateway", {});
    const certificates = new Map(gateway.certificates.map((one) => [one.id, one]));
    const all = gateway.routes.map((route) => ({
      ...route,
      name: routeKey(route),
      certificate: certificates.get(route.certificateId),
    }));
    const routes = filterObjects(keys, flags.filter, all);
    await writeList(context, flags, {
      objects: routes,
      makeTable: () => toRouteTable(routes, context.nowMs),
    });
    const isDisabled = gateway.serviceId === "" && all.length > 0;
    if (isDisabled) {
      context.tell("Warning: the gateway is disabled, so no route is served\n");
    }
    printFindings(
      context,
      await readSwarm(context.client, (state) => findDownProxies(state, isDisabled)),
    );
  },
});
