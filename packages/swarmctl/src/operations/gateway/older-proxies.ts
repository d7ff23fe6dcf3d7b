// A proxy can start on an older node, which ignores some of the gateway's settings.
import type { Service } from "@swarmkit/proto/types";
import { isWanted } from "@swarmkit/spec";
import { readClientConnectionsMax } from "@swarmkit/spec/gateway";
import { supportsRouteOptions } from "@swarmkit/spec/policies";
import type { ControlClient } from "../../client/control-client.ts";
import { nameSome } from "../../format/names.ts";

/** Returns undefined if every proxy serves every route. */
export async function describeOlderProxies(client: ControlClient): Promise<string | undefined> {
  const { routes, serviceId } = await client.call("GetGateway", {});
  const hosts = new Set(routes.filter(({ options }) => options.length > 0).map(({ host }) => host));
  if (hosts.size === 0) return undefined;
  const names = await nameOlderNodes(client, serviceId);
  if (names === undefined) return undefined;
  return `the proxies on ${names} do not serve ${nameSome([...hosts])}, because their release has no route options: upgrade these nodes, or exclude them with --constraint`;
}

/** The node, not the proxy, enforces the limit. It was released together with route options. */
export async function describeUnlimitedProxies(
  client: ControlClient,
  { id, spec }: Service,
): Promise<string | undefined> {
  if (readClientConnectionsMax(spec.task.container) === 0) return undefined;
  const names = await nameOlderNodes(client, id);
  return (
    names && `the release on ${names} does not limit each client's connections: upgrade these nodes`
  );
}

async function nameOlderNodes(
  client: ControlClient,
  serviceId: string,
): Promise<string | undefined> {
  const [{ nodes }, { tasks }] = await Promise.all([
    client.call("ListNodes", {}),
    client.call("ListTasks", { filters: { serviceIds: [serviceId] } }),
  ]);
  const nodeIds = new Set(tasks.filter(isWanted).map(({ nodeId }) => nodeId));
  const older = nodes.filter((node) => nodeIds.has(node.id) && !supportsRouteOptions(node));
  if (older.length === 0) return undefined;
  return nameSome(older.map(({ description, id }) => description?.hostname || id));
}
