// Runs the leader's synchronous rules in the client. A rule runs again whenever it has read something that was not
// loaded yet, so it costs only the requests that it needs, and does not have to declare them.
import {
  type Query,
  type SwarmState,
  type TableName,
  type Tables,
  toSwarmState,
} from "@swarmkit/spec/swarm-state";
import type { ControlClient } from "./control-client.ts";
import { ignoring } from "./rpc-error.ts";

type Stored = Tables[TableName];
type AnyQuery = Query<TableName>;
type Client = Pick<ControlClient, "call">;

/** Beyond this many queries of a table, one list of the whole table is cheaper. */
const queriesPerTableMax = 16;
const all: AnyQuery = { by: "all" };

/** `read` must be pure. Throws like `client.call`. */
export async function readSwarm<R>(client: Client, read: (state: SwarmState) => R): Promise<R> {
  const loaded = new Map<string, SwarmState>();
  const missing = new Map<string, readonly [TableName, AnyQuery]>();
  const select = (table: TableName, query: AnyQuery): SwarmState | undefined => {
    const isFiltered =
      table === "resource" ||
      (table === "service" && query.by === "id-prefix") ||
      (table === "task" && query.by !== "task-state" && query.by !== "running-error");
    const key = toKey(table, isFiltered ? query : all);
    const part = loaded.get(toKey(table, all)) ?? loaded.get(key);
    if (part === undefined) missing.set(key, [table, isFiltered ? query : all]);
    return part;
  };
  const state: SwarmState = {
    get: (table, id) =>
      id === "" ? undefined : select(table, { by: "id-prefix", prefix: id })?.get(table, id),
    find: (table, query) => select(table, query)?.find(table, query) ?? [],
  };
  for (;;) {
    const result = read(state);
    if (missing.size === 0) return result;
    const needs = [...Map.groupBy(missing.values(), ([table]) => table)].flatMap(
      ([table, queries]) =>
        queries.length > queriesPerTableMax ? [[table, all] as const] : queries,
    );
    missing.clear();
    await Promise.all(
      needs.map(async ([table, query]) =>
        loaded.set(
          toKey(table, query),
          toSwarmState({ [table]: await list(client, table, query) }),
        ),
      ),
    );
  }
}

function toKey(table: TableName, query: AnyQuery): string {
  return JSON.stringify([table, query]);
}

/** Returns at least the objects that match. */
async function list(client: Client, table: TableName, query: AnyQuery): Promise<readonly Stored[]> {
  const common = {
    idPrefixes: query.by === "id-prefix" ? [query.prefix] : [],
    names: query.by === "name" ? [query.name] : [],
    namePrefixes: query.by === "name-prefix" ? [query.prefix] : [],
  };
  switch (table) {
    case "task": {
      const serviceIds = "serviceId" in query ? [query.serviceId] : [];
      const nodeIds = "nodeId" in query ? [query.nodeId] : [];
      return (await client.call("ListTasks", { filters: { ...common, serviceIds, nodeIds } }))
        .tasks;
    }
    case "resource": {
      const labels = query.by === "node" ? { nodeId: query.nodeId } : {};
      return (await client.call("ListResources", { filters: { ...common, labels } })).resources;
    }
    case "node":
      return (await client.call("ListNodes", {})).nodes;
    case "service":
      return (await client.call("ListServices", { filters: common })).services;
    case "network":
      return (await client.call("ListNetworks", {})).networks;
    case "cluster":
      return (await client.call("ListClusters", {})).clusters;
    case "secret":
      return (await client.call("ListSecrets", {})).secrets;
    case "config":
      return (await client.call("ListConfigs", {})).configs;
    case "volume":
      return (await client.call("ListVolumes", {}).catch(ignoring("UNIMPLEMENTED")))?.volumes ?? [];
    case "extension":
      throw new Error("the Control API cannot list extensions");
  }
}
