import type { Grant } from "@swarmkit/spec/access";
import { routeKey, routesOf } from "@swarmkit/spec/gateway";
import { stackOf } from "@swarmkit/spec/stack";
import type { CommandContext } from "../../cli/command/context.ts";
import { nameSome, serviceName } from "../../format/names.ts";

/** A route with a longer path takes requests away from the service that has the rest of the host. */
export async function warnOfForeignRoutes(
  { client, tell }: CommandContext,
  { routes, stacks }: Grant,
): Promise<void> {
  if (routes.length === 0) return;
  const { services } = await client.call("ListServices", {});
  const foreign = services.filter((service) => !stacks.includes(stackOf(service) ?? ""));
  for (const grant of routes) {
    const covers = ({ host }: { readonly host: string }): boolean =>
      grant.startsWith("*.") ? host.endsWith(grant.slice(1)) : host === grant.split("/")[0];
    const served = foreign.flatMap((service) =>
      routesOf(service.spec)
        .filter(covers)
        .map((route) => `${routeKey(route)} (${serviceName(service)})`),
    );
    if (served.length > 0)
      tell(
        `Warning: the route grant ${grant} covers a host that is in use outside the granted stacks: ${nameSome(served)}\n`,
      );
  }
}
