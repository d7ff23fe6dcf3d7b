// A proxy can start on an older node after a route has got its options.
import { isWanted } from "@swarmkit/spec";
import { supportsRouteOptions } from "@swarmkit/spec/policies";
import type { ControlClient } from "../../client/control-client.ts";
import { nameSome } from "../../format/names.ts";

/** Returns undefined if every proxy serves every route. */
export async function describeOlderProxies(client: ControlClient): Promise<string | undefined> {
  const { routes, serviceId } = await client.call("GetGateway", {});
  const hosts = new Set(routes.filter(({ options }) => options.length > 0).map(({ host }) => host));
  if (hosts.size === 0) return undefined;
  const [{ nodes }, { tasks }] = await Promise.all([
    client.call("ListNodes", {}),
    client.call("ListTasks", { filters: { serviceIds: [serviceId] } }),
  ]);
  const nodeIds = new Set(tasks.filter(isWanted).map(({ nodeId }) => nodeId));
  const older = nodes.filter((node) => nodeIds.has(node.id) && !supportsRouteOptions(node));
  if (older.length === 0) return undefined;
  const names = nameSome(older.map(({ description, id }) => description?.hostname || id));
  return `the proxies on ${names} do not serve ${nameSome([...hosts])}, because their release has no route options: upgrade these nodes, or exclude them with --constraint`;
}
