// A proxy can start on an older node, which ignores some of the gateway's settings.
import type { Node, RouteStatus, Service } from "@swarmkit/proto/types";
import { isWanted } from "@swarmkit/spec";
import {
  isExtendedRoute,
  parseListedRoute,
  readClientConnectionsMax,
  supportsExtendedRoutes,
} from "@swarmkit/spec/gateway";
import { supportsRouteOptions } from "@swarmkit/spec/policies";
import type { ControlClient } from "../../client/control-client.ts";
import { nameSome } from "../../format/names.ts";

/** Returns undefined if every proxy serves every route. */
export async function describeOlderProxies(client: ControlClient): Promise<string | undefined> {
  const { routes, serviceId } = await client.call("GetGateway", {});
  const features = [
    ["route options", supportsRouteOptions, routes.filter(({ options }) => options.length > 0)],
    ["wildcards or newer route options", supportsExtendedRoutes, routes.filter(isExtended)],
  ] as const;
  for (const [title, supports, using] of features) {
    const names = using.length > 0 && (await nameOlderNodes(client, serviceId, supports));
    if (!names) continue;
    const hosts = nameSome([...new Set(using.map(({ host }) => host))]);
    return `the proxies on ${names} do not serve ${hosts}, because their release has no ${title}: upgrade these nodes, or exclude them with --constraint`;
  }
  return undefined;
}

function isExtended(status: RouteStatus): boolean {
  const route = parseListedRoute(status);
  return route.ok && isExtendedRoute(route.value);
}

/** The node, not the proxy, enforces the limit. It was released together with route options. */
export async function describeUnlimitedProxies(
  client: ControlClient,
  { id, spec }: Service,
): Promise<string | undefined> {
  if (readClientConnectionsMax(spec.task.container) === 0) return undefined;
  const names = await nameOlderNodes(client, id, supportsRouteOptions);
  return (
    names && `the release on ${names} does not limit each client's connections: upgrade these nodes`
  );
}

async function nameOlderNodes(
  client: ControlClient,
  serviceId: string,
  supports: (node: Node) => boolean,
): Promise<string | undefined> {
  const [{ nodes }, { tasks }] = await Promise.all([
    client.call("ListNodes", {}),
    client.call("ListTasks", { filters: { serviceIds: [serviceId] } }),
  ]);
  const nodeIds = new Set(tasks.filter(isWanted).map(({ nodeId }) => nodeId));
  const older = nodes.filter((node) => nodeIds.has(node.id) && !supports(node));
  if (older.length === 0) return undefined;
  return nameSome(older.map(({ description, id }) => description?.hostname || id));
}
